# nginx on nodes with the label function=production. The configuration of its sites is in a folder that all these nodes
# have, for example on shared storage.
#
# WEBAPP_PROXY_IMAGE  image of nginx
# WEBAPP_PROXY_CONF   folder with *.conf files; it must exist
# WEBAPP_PROXY_PORT   the published port
services:
  webapp-proxy:
    image: ${WEBAPP_PROXY_IMAGE:-docker.io/library/nginx:stable}
    ports: ['${WEBAPP_PROXY_PORT:-8080}:80']
    volumes: ['${WEBAPP_PROXY_CONF:-/mnt/docker/webapp-proxy/conf}:/etc/nginx/conf.d']
    deploy:
      replicas: 2
      placement:
        constraints: ['node.labels.function == production']
