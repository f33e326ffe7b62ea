# The page that shows which task runs where, and what it shows.
services:
  visualizer:
    image: ${VISUALIZER_IMAGE:-example/visualizer:latest}
    ports: [{ target: 8080, published: 8080 }]
    volumes: ['/var/run/docker.sock:/var/run/docker.sock']
    stop_grace_period: 1m30s
    deploy: { placement: { constraints: ['node.role == manager'] } }
  web:
    image: example/get-started:part2
    deploy:
      replicas: 5
      resources: { limits: { cpus: '0.1', memory: 50M } }
      restart_policy: { condition: on-failure }
    ports: ['4000:80']
    networks: [webnet]
networks:
  webnet:
