self-hosted-runner:
  # Runners in the network of the machines; see docs/teams.md.
  labels: [swarm]
