# Tries each pull request on a swarm of containers, and removes it: docs/containers.md#in-ci
name: swarm trial
on: pull_request

permissions:
  contents: read

jobs:
  trial:
    strategy:
      matrix:
        environment: ['local']
    runs-on: ubuntu-latest
    timeout-minutes: 30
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
      - env:
          ENVIRONMENT: ${{ matrix.environment }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
        run: |
          PULUMI_BACKEND_URL="file://$(pwd -P)/.state"
          export PULUMI_BACKEND_URL
          [ -n "${PULUMI_CONFIG_PASSPHRASE:-}" ] || unset PULUMI_CONFIG_PASSPHRASE
          trap 'npx pulumi-swarm down "$ENVIRONMENT" --yes' EXIT
          npx pulumi-swarm up "$ENVIRONMENT"
          npx pulumi-swarm status "$ENVIRONMENT"
