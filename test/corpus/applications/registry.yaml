# A private registry on shared storage, its settings in the file itself.
services:
  registry:
    image: example/registry:2
    ports: ['5000:5000']
    environment:
      REGISTRY_STORAGE_DELETE_ENABLED: 'true'
      REGISTRY_HTTP_SECRET: ${HTTP_SECRET:-}
      OTEL_TRACES_EXPORTER: none
    volumes: ['images:/var/lib/registry']
    configs:
      - { source: htpasswd, target: /auth/htpasswd, mode: 0400 }
    deploy:
      placement: { constraints: ['node.labels.storage == yes'] }
configs:
  htpasswd: { file: ./htpasswd, name: registry-htpasswd }
volumes:
  images:
    driver: local
    driver_opts:
      type: none
      o: bind
      device: /mnt/shared/registry
