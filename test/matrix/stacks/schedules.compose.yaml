# Jobs that note each start and end on their node's disk.
x-job: &job
  image: registry.lab:5000/swarm/httpd:1
  entrypoint: [sh, -c]
  volumes: ['/var/tmp:/notes']
  init: true

services:
  # Waits while /var/tmp/hold exists, and then fails if /var/tmp/fail does.
  tick:
    <<: *job
    environment: { VERSION: '${VERSION}', AWKWARD: '"ForceUpdate":7,"Endpoint":{ & \ é' }
    command:
      - >-
        note() { echo "$$(date +%s) $$1" >>/notes/tick; sync; };
        note start; echo "version $$VERSION"; while [ -e /notes/hold ]; do sleep 1; done; note end; [ ! -e /notes/fail ] || exit 3
    deploy: { mode: replicated-job }
  everywhere:
    <<: *job
    command: ['echo "$$(date +%s) start" >>/notes/everywhere; sync; echo done; [ ! -e /notes/fail ]']
    deploy: { mode: global-job }
  visualizer:
    image: registry.lab:5000/swarm/visualizer:1
    ports: ['8080:8080']
    volumes: ['/var/run/docker.sock:/var/run/docker.sock']
    deploy:
      placement: { constraints: [node.role == manager] }
