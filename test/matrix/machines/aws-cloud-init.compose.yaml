services:
  httpd:
    image: registry.lab:5000/swarm/httpd:1
    ports:
      - '80:80'
    deploy:
      replicas: 2
