# An image registry for the swarm. Through the routing mesh, every node reaches it as 127.0.0.1:5000, an address that
# engines trust without TLS. For any other name, nodes need `insecure-registries` or a certificate.
# It has no login, so only the nodes reach its port, unless a rule under `hosts.firewall.allow` names it.
#
# REGISTRY_DATA       an absolute path, for example on an NFS share; or the name of a volume on the node
# REGISTRY_PLACEMENT  constraint for its node, which must have the data
services:
  registry:
    image: ${REGISTRY_IMAGE:-docker.io/library/registry:3}
    environment:
      # Allows deleting images; `registry garbage-collect` then frees their space.
      REGISTRY_STORAGE_DELETE_ENABLED: 'true'
      OTEL_TRACES_EXPORTER: none
    ports: ['5000:5000']
    volumes: ['${REGISTRY_DATA:-data}:/var/lib/registry']
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, 'http://127.0.0.1:5000/']
      interval: 5s
      timeout: 3s
      start_period: 10s
    deploy:
      placement:
        constraints: ['${REGISTRY_PLACEMENT:-node.labels.registry == true}']

volumes:
  data: {}
