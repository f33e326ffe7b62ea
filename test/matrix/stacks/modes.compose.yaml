# One service on every node, and jobs. With another RUN, the first is made anew.
x-service: &service
  image: registry.lab:5000/swarm/demo:1
  stop_grace_period: 1s

services:
  agent:
    <<: *service
    environment: { RUN: '${RUN}' }
    deploy: { mode: global }
  each:
    <<: *service
    command: [sleep, '1']
    deploy: { mode: global-job }
  twice:
    <<: *service
    command: [sleep, '1']
    deploy: { mode: replicated-job, replicas: 2 }
