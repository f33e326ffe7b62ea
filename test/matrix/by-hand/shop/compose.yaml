# What is hard to write down again. `edge` and `banner` are made by hand, and `data_default` belongs to another stack.
services:
  api:
    image: ${PINNED}
    environment:
      DB_PASSWORD: "it's $$ecret\nin two lines"
      EMPTY: ''
    networks:
      edge: { aliases: [backend] }
      data:
      inner:
    volumes: ['uploads:/uploads', '/etc/hostname:/etc/node:ro']
    configs: [{ source: banner, target: /banner.bin, mode: 0440 }]
    secrets: [token]
    ports: [{ target: 3000, published: 8443, mode: host }]
    healthcheck: { test: 'test -n "$$DB_PASSWORD"', interval: 2s }
    deploy:
      labels: { rule: 'Host(`shop`) && $$1', enabled: 'yes' }
      resources: { limits: { memory: 96M } }
      update_config: { order: start-first }
  updated:
    image: registry.lab:5000/swarm/httpd:1
    networks: [edge]
    stop_grace_period: 1s
  probe:
    image: registry.lab:5000/swarm/httpd:1
    entrypoint: [sleep, '86400']
    volumes: ['/proc:/z/proc:ro', '/etc:/a/etc:ro']
    networks: [host]
  migration:
    image: registry.lab:5000/swarm/httpd:1
    entrypoint: [sleep, '1']
    deploy: { mode: replicated-job }
networks:
  edge: { external: true }
  data: { external: true, name: data_default }
  host: { external: true }
  inner: { internal: true, ipam: { config: [{ subnet: 172.30.5.0/24 }] } }
volumes: { uploads: {} }
configs: { banner: { external: true } }
secrets: { token: { file: ./compose.yaml } }
