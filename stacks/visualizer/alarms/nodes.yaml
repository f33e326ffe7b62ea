# Adds alarms for what only a node itself knows: full disks, certificates near their end, and backups that have failed or
# are missing. Use it after ../compose.yaml, see ../visualizer/README.md.
services:
  visualizer:
    environment:
      VISUALIZER_REPORTS: tasks.node-report:8080

  # Answers the visualizer, only within the stack's network.
  node-report:
    image: ${VISUALIZER_IMAGE}
    command: ['-report', '/host']
    environment:
      VISUALIZER_NODE: '{{.Node.ID}}'
    networks: [home-net]
    volumes: ['/:/host:ro,rslave']
    cap_drop: [ALL]
    read_only: true
    deploy: { mode: global }
