# A web server on every node, and a service with a volume on node1.
services:
  web:
    image: registry.lab:5000/swarm/httpd:1
    ports:
      - '8080:80'
    deploy:
      mode: global
  notes:
    image: registry.lab:5000/swarm/httpd:1
    volumes:
      - notes:/notes
    deploy:
      placement:
        constraints: [node.hostname == node1]
volumes:
  notes:
