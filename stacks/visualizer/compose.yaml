# A page that shows the swarm, and sends alarms. `pulumi-swarm add visualizer` puts its source and README into the folder
# `visualizer` beside this file, and the files for receivers of alarms into `alarms`.
services:
  visualizer:
    image: ${VISUALIZER_IMAGE}
    # The page has no login, so only `pulumi-swarm tunnel` reaches it. To publish it in a network that you trust:
    # ports: ['8080:8080']
    environment:
      VISUALIZER_REPORTS: tasks.node-report:8080
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro
    deploy:
      placement:
        # Only managers have an API for the swarm's state.
        constraints: ['node.role == manager']

  # Tells the visualizer what only a node itself knows, such as full disks and failed backups.
  node-report:
    image: ${VISUALIZER_IMAGE}
    command: ['-report', '/host']
    environment:
      VISUALIZER_NODE: '{{.Node.ID}}'
    volumes: ['/:/host:ro,rslave']
    cap_drop: [ALL]
    read_only: true
    deploy: { mode: global }
