# A web server on every node, at the node's own port 8081, that answers with the architecture it runs on.
services:
  name:
    image: registry.lab:5000/swarm/httpd:1
    command: [sh, -c, 'busybox uname -m >/tmp/index.html && exec httpd -f -p 80 -h /tmp']
    stop_grace_period: 1s
    ports: [{ target: 80, published: 8081, mode: host }]
    deploy: { mode: global }
