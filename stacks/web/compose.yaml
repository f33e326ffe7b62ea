# A web server with two replicas behind the routing mesh: every node answers on the port, even without a replica.
#
# WEB_IMAGE  an image that answers on port 80
# WEB_PORT   the published port
services:
  web:
    image: ${WEB_IMAGE:-docker.io/library/nginx:stable}
    ports: ['${WEB_PORT:-8080}:80']
    deploy:
      replicas: 2
