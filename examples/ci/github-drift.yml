# Checks every night for manual changes of the swarm (drift), and reports them in a single issue. Copy this file to
# .github/workflows/, and replace `production` with the name of your environment. docs/teams.md lists the
# requirements of the runner.
name: drift
on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read
  issues: write

concurrency:
  group: deploy-production

jobs:
  drift:
    runs-on: [self-hosted, swarm]
    timeout-minutes: 30
    env:
      ENVIRONMENT: production
      PULUMI_BACKEND_URL: ${{ secrets.PULUMI_BACKEND_URL }}
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Check for drift
        env:
          GITHUB_TOKEN: ${{ github.token }}
        run: make drift ENV="$ENVIRONMENT"
