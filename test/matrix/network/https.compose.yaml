# A site for the tests of HTTPS. It publishes no port, and knows nothing of the proxies.
services:
  web:
    image: registry.lab:5000/swarm/demo:1
    command: [sh, /serve]
    environment: ['NAME=${NAME}', 'VERSION=${VERSION:-1}']
    configs:
      - serve
      - { source: request, target: /request.cgi, mode: 0o555 }
      - { source: download, target: /download.cgi, mode: 0o555 }
      - { source: socket, mode: 0o555 }
    deploy:
      replicas: ${REPLICAS:-1}
      update_config: { order: start-first }
configs:
  serve:
    content: |
      trap 'exit 0' TERM
      busybox mkdir -p /tmp/www/cgi-bin
      busybox cp /request.cgi /tmp/www/cgi-bin/request
      busybox cp /download.cgi /tmp/www/cgi-bin/download
      echo "$$NAME $$VERSION" >/tmp/www/index.html
      httpd -p 8080 -h /tmp/www
      nc -ll -p 8081 -e /socket &
      wait
  request:
    content: |
      #!/bin/sh
      printf 'Content-Type: text/plain\r\n\r\n'
      echo "$$NAME $$HTTP_X_FORWARDED_FOR $$HTTP_X_REAL_IP $$HTTP_X_FORWARDED_PROTO $$HTTP_HOST $$REQUEST_URI"
  download:
    content: |
      #!/bin/sh
      printf 'Content-Type: application/octet-stream\r\n\r\n'
      while busybox head -c 20000 /dev/zero; do busybox sleep 1; done
  socket:
    content: |
      #!/bin/sh
      while read -r line && [ $${#line} -gt 1 ]; do :; done
      printf 'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n'
      exec cat
