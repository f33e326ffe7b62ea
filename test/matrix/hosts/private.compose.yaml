services:
  web:
    image: registry.lab:5443/swarm/httpd:1
    ports: ['8080:80']
