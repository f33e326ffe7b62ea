# Ports that no rule opens, all of one task on each node.
services:
  web:
    image: registry.lab:5000/swarm/httpd:1
    ports:
      - '127.0.0.1:6379:80'
      - '8081:80'
      - { target: 80, published: 8082, mode: host }
    deploy:
      mode: global
