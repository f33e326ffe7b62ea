# Services for sites.test.ts.
x-app: &app
  image: registry.lab:5000/swarm/demo:1
  init: true
  deploy: { placement: { constraints: [node.hostname == node2] } }

services:
  web:
    <<: *app
    command: [sh, /serve]
    environment: ['VERSION=${VERSION:-1}']
    configs: [serve, { source: request, target: /request.cgi, mode: 0o555 }, { source: drop, mode: 0o555 }]
  local:
    <<: *app
    command: [httpd, -f, -p, '${LISTEN}:8080', -h, /www/dataservice]
  echo:
    <<: *app
    command: [nc, -ll, -p, '7000', -e, cat]

configs:
  serve:
    content: |
      busybox mkdir -p /tmp/www/cgi-bin
      busybox cp /request.cgi /tmp/www/cgi-bin/request
      busybox seq 2000 >/tmp/www/index.html
      httpd -p 8080 -h /tmp/www
      exec nc -ll -p 8081 -e /drop
  request:
    content: |
      #!/bin/sh
      printf 'Content-Type: text/plain\r\nX-Powered-By: sh\r\nX-Frame-Options: mine\r\n\r\n'
      echo "$$HTTP_X_REAL_IP $$(head -c "$${CONTENT_LENGTH:-0}")"
  drop:
    content: |
      #!/bin/sh
      read -r line && echo "$$line" >>/tmp/taken
