# Brings a commit to production when somebody starts this workflow: docs/teams.md#from-a-commit-to-production
name: swarm promote
on:
  workflow_dispatch:
    inputs:
      agree:
        description: '--yes: agree to remove or replace nodes and stacks, and to undo a newer commit'
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  deploy-staging:
    # Reviewers of the GitHub environment with this name have to approve the run.
    environment: staging
    # A running job is never cancelled, as it may be changing managers.
    concurrency: swarm-staging
    # For machines in a private network, set this variable of the repository to the label of a runner there.
    runs-on: ${{ vars.SWARM_RUNNER || 'ubuntu-latest' }}
    defaults:
      run:
        working-directory: "my cluster"
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm ci
      - name: Install the SSH key
        env:
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
        run: |
          [ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || (umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)
      - env:
          ENVIRONMENT: staging
          AGREE: ${{ inputs.agree }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
        run: |
          [ "$AGREE" != true ] || set -- --yes
          SWARM_CONFIRM=1 npx pulumi-swarm up "$ENVIRONMENT" "$@"

  deploy-production:
    needs: deploy-staging
    # Reviewers of the GitHub environment with this name have to approve the run.
    environment: production
    # A running job is never cancelled, as it may be changing managers.
    concurrency: swarm-production
    # For machines in a private network, set this variable of the repository to the label of a runner there.
    runs-on: ${{ vars.SWARM_RUNNER || 'ubuntu-latest' }}
    defaults:
      run:
        working-directory: "my cluster"
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm ci
      - name: Install the SSH key
        env:
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
        run: |
          [ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || (umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)
      - env:
          ENVIRONMENT: production
          AGREE: ${{ inputs.agree }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
        run: |
          [ "$AGREE" != true ] || set -- --yes
          SWARM_CONFIRM=1 npx pulumi-swarm up "$ENVIRONMENT" "$@"
