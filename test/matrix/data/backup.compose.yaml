# A database with data, and a page that shows it.
services:
  database:
    image: registry.lab:5000/swarm/redis:7
    command: [redis-server, --appendonly, 'yes', --protected-mode, 'no', --dir, /data]
    volumes:
      - data:/data
    deploy:
      placement:
        constraints: [node.hostname == node4]
  page:
    image: registry.lab:5000/swarm/demo:1
    depends_on: [database]
    command:
      - sh
      - -c
      - |
        busybox mkdir -p /tmp/www/cgi-bin
        printf '#!/bin/sh\nprintf "Content-Type: text/plain\\r\\n\\r\\n"\nprintf "GET greeting\\r\\nQUIT\\r\\n" | nc database 6379\n' \
          >/tmp/www/cgi-bin/greeting
        busybox chmod 755 /tmp/www/cgi-bin/greeting
        exec httpd -f -p 80 -h /tmp/www
    ports:
      - '8080:80'
    deploy:
      replicas: 2

volumes:
  data:
