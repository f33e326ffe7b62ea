# Metrics of every node: exporters everywhere, one server that keeps them, a page to look at.
version: '3.8'

x-default-logging: &logging
  driver: json-file
  options:
    max-size: '10m'
    max-file: '3'

services:
  server:
    image: example/metrics-server:v2.53.0
    command:
      - '--config.file=/etc/metrics/config.yml'
      - '--storage.path=/data'
      - '--storage.retention=${RETENTION:-15d}'
    user: '65534:65534'
    configs:
      - source: server
        target: /etc/metrics/config.yml
      - source: rules
        target: /etc/metrics/rules/node.yml
        mode: 0444
    volumes: ['metrics:/data']
    networks: [monitoring]
    logging: *logging
    deploy:
      mode: replicated
      placement:
        constraints:
          - node.role == manager
      resources:
        limits: { memory: 2G, cpus: '1.5' }
        reservations: { memory: 512M }
  exporter:
    image: example/node-exporter:v1.8.1
    hostname: '{{.Node.Hostname}}'
    environment:
      NODE_ID: '{{.Node.ID}}'
    volumes:
      - /proc:/host/proc:ro
      - /sys:/host/sys:ro
      - /:/rootfs:ro,rslave
      - /etc/hostname:/etc/nodename:ro
    command:
      - --path.procfs=/host/proc
      - --path.sysfs=/host/sys
      - --collector.ignored-mount-points=^/(sys|proc|dev|host|etc)($$|/)
    networks: [monitoring]
    logging: *logging
    deploy:
      mode: global
      resources:
        limits: { memory: 128M }
  containers:
    image: example/container-exporter:v0.49.1
    volumes:
      - type: bind
        source: /var/run/docker.sock
        target: /var/run/docker.sock
        read_only: true
      - type: bind
        source: /
        target: /rootfs
        read_only: true
    networks: [monitoring]
    logging: *logging
    deploy: { mode: global }
  page:
    image: example/dashboards:11.1.0
    environment:
      ADMIN_PASSWORD__FILE: /run/secrets/page_password
      USERS_ALLOW_SIGN_UP: 'false'
      LOG_LEVEL: ${LOG_LEVEL-info}
    secrets:
      - source: page_password
        uid: '472'
        gid: '472'
        mode: 0400
    ports: ['3000:3000']
    networks: [monitoring]
    logging: *logging

configs:
  server: { file: ./metrics.yml }
  rules: { file: ./rules/node.yml }
secrets:
  page_password: { external: true }
networks:
  monitoring: { driver: overlay, attachable: true }
volumes:
  metrics: {}
