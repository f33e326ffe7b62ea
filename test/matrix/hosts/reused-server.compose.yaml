# For reused-server.test.ts: a web server on the reused server, and a worker whose debugger is off.
services:
  web:
    image: registry.lab:5000/swarm/demo:1
    init: true
    command: [httpd, -f, -p, '8080', -h, /www/dataservice]
    ports: ['8080:8080']
    deploy: { placement: { constraints: [node.hostname == node2] } }
  worker:
    image: registry.lab:5000/swarm/demo:1
    init: true
    command: [busybox, sleep, '9999']
    ports: ['5678:5678']
