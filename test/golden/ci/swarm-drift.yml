# Every night, reports manual changes in one issue, and fails if an environment is not healthy:
# docs/teams.md#pull-requests-and-ci
name: swarm drift
on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read
  issues: write

jobs:
  drift:
    strategy:
      fail-fast: false
      matrix:
        environment: ['production', 'staging']
    concurrency: swarm-${{ matrix.environment }}
    timeout-minutes: 30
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
          ENVIRONMENT: ${{ matrix.environment }}
          GITHUB_TOKEN: ${{ github.token }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
        run: |
          failure=
          npx pulumi-swarm drift "$ENVIRONMENT" || failure=$?
          npx pulumi-swarm status "$ENVIRONMENT" || failure=${failure:-$?}
          exit "${failure:-0}"
