# Gives each pull request an environment until it is closed: docs/applications.md#a-preview-for-each-pull-request
name: swarm preview
on:
  pull_request:
    types: [opened, reopened, synchronize, closed]

permissions:
  contents: read
  pull-requests: write

jobs:
  preview:
    # The pull requests of forks and of Dependabot get no secrets.
    if: >-
      github.event.pull_request.head.repo.full_name == github.repository &&
      github.event.pull_request.user.login != 'dependabot[bot]'
    # A run waits for the one before it, which is never cancelled.
    concurrency: swarm-pr-${{ github.event.pull_request.number }}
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
          ENVIRONMENT: pr-${{ github.event.pull_request.number }}
          ACTION: ${{ github.event.action }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
        run: |
          if [ "$ACTION" = closed ]; then
            npx pulumi-swarm down "$ENVIRONMENT" --like 'preview' --yes
          else
            npx pulumi-swarm up "$ENVIRONMENT" --like 'preview' --yes
          fi
      - name: Comment
        if: github.event.action != 'closed'
        env:
          ENVIRONMENT: pr-${{ github.event.pull_request.number }}
          GITHUB_TOKEN: ${{ github.token }}
          PULL_REQUEST: ${{ github.event.pull_request.number }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
        run: npx pulumi-swarm previews comment "$ENVIRONMENT"
