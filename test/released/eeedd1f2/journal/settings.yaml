# What record-swarm.ts added to the machines of this environment.
volumes: { default: pinned }
stacks:
  journal: { compose: test/released/eeedd1f2/journal/compose.yaml }
