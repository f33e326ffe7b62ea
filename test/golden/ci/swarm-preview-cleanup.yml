# Every night, removes the previews of closed pull requests, as events get lost: docs/applications.md#a-preview-for-each-pull-request
name: swarm preview cleanup
on:
  schedule:
    - cron: '43 3 * * *'
  workflow_dispatch:

permissions:
  contents: read
  pull-requests: read

jobs:
  find:
    runs-on: ${{ vars.SWARM_RUNNER || 'ubuntu-latest' }}
    timeout-minutes: 30
    outputs:
      closed: ${{ steps.list.outputs.closed }}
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
      - id: list
        env:
          GITHUB_TOKEN: ${{ github.token }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
        run: |
          closed=$(npx pulumi-swarm previews closed --json)
          echo "closed=$closed" >>"$GITHUB_OUTPUT"

  remove:
    needs: find
    if: needs.find.outputs.closed != '[]'
    strategy:
      fail-fast: false
      # Each removal needs the swarm's lock.
      max-parallel: 1
      matrix:
        environment: ${{ fromJSON(needs.find.outputs.closed) }}
    concurrency: swarm-${{ matrix.environment }}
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
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
        run: npx pulumi-swarm down "$ENVIRONMENT" --like 'preview' --yes
