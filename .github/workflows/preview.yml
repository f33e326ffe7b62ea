# Comments on each pull request what it changes in the swarm. docs/teams.md says how to set it up.
name: preview
on: pull_request

permissions:
  contents: read
  pull-requests: write

concurrency:
  group: preview-${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  preview:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
      - name: Preview
        env:
          BASE: ${{ github.event.pull_request.base.sha }}
          # Without credentials of AWS, the comment says that its changes are unknown.
          MAY_FAIL: aws
          # Empty in forks and until they are set: the preview then does without the state.
          PULUMI_BACKEND_URL: ${{ secrets.PULUMI_BACKEND_URL }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
        run: OUTPUT=review.md setup/command review -- "$BASE"
      - name: Show it in the summary
        if: ${{ !cancelled() }}
        run: cat review.md >>"$GITHUB_STEP_SUMMARY"
      - name: Comment
        # The token of a fork's pull request may not write.
        if: ${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository }}
        env:
          GITHUB_TOKEN: ${{ github.token }}
          PULL_REQUEST: ${{ github.event.pull_request.number }}
        run: setup/command comment review.md
