# Comments on each pull request what it changes in the swarm: docs/teams.md#pull-requests-and-ci
name: swarm review
on: pull_request

permissions:
  contents: read
  pull-requests: write

concurrency:
  group: swarm-review-${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  review:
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
      - name: Review
        env:
          BASE: ${{ github.event.pull_request.base.sha }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
        run: |
          [ -n "${PULUMI_CONFIG_PASSPHRASE:-}${PULUMI_ACCESS_TOKEN:-}" ] || set -- --without-state
          OUTPUT=review.md npx pulumi-swarm review "$BASE" "$@"
      - name: Show it in the summary
        if: ${{ !cancelled() }}
        run: cat review.md >>"$GITHUB_STEP_SUMMARY"
      - name: Comment
        # The token of a fork's pull request may not write.
        if: ${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository }}
        env:
          GITHUB_TOKEN: ${{ github.token }}
          PULL_REQUEST: ${{ github.event.pull_request.number }}
        run: npx pulumi-swarm comment review.md
