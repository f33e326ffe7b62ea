# For simulated machines: a service with a volume, and one that runs on every node. Neither publishes a port.
services:
  db:
    image: db:1
    volumes: [data:/data]
    deploy:
      placement: { constraints: [node.role==manager] }
      update_config: { monitor: 100ms }
  agent:
    image: agent:1
    deploy:
      mode: global
      update_config: { monitor: 100ms }
volumes:
  data:
