# What record-swarm.ts added to the machines of this environment.
volumes: { default: pinned, ledger_cache: disposable }
stacks:
  ledger: { compose: test/released/0f8d9b6f/ledger/compose.yaml }
