# Deploys merged changes with `make up`, after an approval. Copy this file to .github/workflows/, replace `production`
# with the name of your environment, and add reviewers to the GitHub environment of that name. docs/teams.md
# lists the requirements of the runner.
name: deploy
on:
  push:
    branches: [main]
  workflow_dispatch:
    inputs:
      agree:
        description: '--yes: agree to remove or replace nodes and stacks, and to undo a newer commit'
        type: boolean
        default: false

permissions:
  contents: read

# Only one run at a time. A running one is never cancelled, as it may be changing managers.
concurrency:
  group: deploy-production
  cancel-in-progress: false

jobs:
  deploy:
    runs-on: [self-hosted, swarm]
    environment: production
    env:
      ENVIRONMENT: production
      PULUMI_BACKEND_URL: ${{ secrets.PULUMI_BACKEND_URL }}
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          # The history shows whether a newer commit has been deployed.
          fetch-depth: 0
          persist-credentials: false
      - name: Deploy
        # Fails where `up` would ask, unless somebody has started the workflow and agreed.
        env:
          AGREE: ${{ inputs.agree }}
        run: SWARM_CONFIRM=1 make up ENV="$ENVIRONMENT" YES="$AGREE"
