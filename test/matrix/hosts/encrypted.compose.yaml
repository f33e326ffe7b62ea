# A task on each node, on an encrypted network.
services:
  quiet:
    image: registry.lab:5000/swarm/httpd:1
    networks: [secret]
    deploy: { mode: global }
networks:
  secret:
    driver_opts: { encrypted: '' }
