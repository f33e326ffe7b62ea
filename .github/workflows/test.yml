# All tests but those of test-all.yml.
name: test
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

env:
  TEST_MAY_SKIP: 'no'

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The tests install Debian's packages, and run the lab and the scripts for machines as root in namespaces.
    container:
      image: golang:1.27-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
      - name: Let git read the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - name: Lint, unit tests and one swarm
        run: make test
      - name: The other tests
        if: ${{ !cancelled() }}
        run: make test-rest
