# A relational database and its replicas, with what it asks of the kernel.
services:
  primary:
    image: example/mariadb:11.4
    command: --max-connections=500 --innodb-buffer-pool-size=1G --log-bin --server-id=1
    environment:
      MARIADB_ROOT_PASSWORD_FILE: /run/secrets/root
      TZ: Europe/Vienna
    secrets:
      - root
      - { source: replication, target: replication.cnf, mode: 0440 }
    volumes:
      - { type: volume, source: primary, target: /var/lib/mysql, volume: { nocopy: true } }
      - { type: tmpfs, target: /tmp, tmpfs: { size: 268435456 } }
    networks:
      db:
        aliases: [mysql, mariadb]
    ulimits:
      nproc: 65535
      nofile: { soft: 20000, hard: 40000 }
      memlock: -1
    sysctls:
      net.core.somaxconn: 1024
      net.ipv4.tcp_syncookies: 0
    stop_signal: SIGTERM
    stop_grace_period: 1m30s
    init: true
    healthcheck:
      test: [CMD, healthcheck.sh, --connect, --innodb_initialized]
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 30s
      start_interval: 2s
    deploy:
      endpoint_mode: dnsrr
      resources:
        limits: { cpus: '2', memory: 2048M, pids: 500 }
        reservations: { cpus: '0.5', memory: 1gb }
  replica:
    image: example/mariadb:11.4
    command: ['--read-only', '--server-id=2']
    networks: [db]
    ulimits: { nofile: 40000 }
    sysctls: ['net.core.somaxconn=1024']
    deploy:
      replicas: 3
      placement:
        max_replicas_per_node: 1
        preferences:
          - spread: node.labels.zone
          - spread: node.labels.rack

networks:
  db: { driver: overlay, driver_opts: { encrypted: '' }, internal: true }
volumes:
  primary: { name: mariadb-primary }
secrets:
  root: { external: true, name: mariadb_root_2026 }
  replication: { file: ./replication.cnf, labels: { purpose: replication } }
