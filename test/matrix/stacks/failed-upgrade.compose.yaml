# An application that converts its data to the format VERSION, and can't read any other. MODE chooses a fault.
services:
  app:
    image: registry.lab:5000/swarm/httpd:${VERSION}
    entrypoint: ['${SHELL_NAME:-sh}', /run.sh]
    environment: ['VERSION=${VERSION}', 'MODE=${MODE:-good}']
    configs: [run.sh]
    volumes: ['data:/data']
    ports: ['8080:8080']
    deploy:
      replicas: ${REPLICAS:-1}
      update_config: { failure_action: rollback }
volumes:
  data: {}
configs:
  run.sh:
    content: |
      trap 'date >/data/stopped; exit 0' TERM
      chmod 755 /data
      [ "$$MODE" != exiting ] || { echo 'fatal: a setting is missing'; exit 1; }
      [ "$$(cat /data/index.html 2>/dev/null || echo 0)" -le "$$VERSION" ] || { echo 'fatal: newer data'; exit 1; }
      echo "$$VERSION" >/data/index.html
      [ "$$MODE" != halfway ] || { echo 'fatal: out of memory in the conversion'; exit 1; }
      httpd -p 8080 -h /data
      sleep 9999 & wait
