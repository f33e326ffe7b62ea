# A broker whose members find each other by DNS instead of a virtual address.
services:
  broker:
    image: example/broker:3.13-management
    hostname: 'broker-{{.Task.Slot}}'
    environment:
      COOKIE_FILE: /run/secrets/cookie
      NODENAME: 'rabbit@broker-{{.Task.Slot}}'
      VM_MEMORY_HIGH_WATERMARK: 0.6
      HEARTBEAT: 60
    networks: { queue: { aliases: [amqp, broker.internal] } }
    ports:
      - { target: 15672, published: 15672, mode: host }
    configs:
      - source: definitions
        target: /etc/broker/definitions.json
        uid: '999'
        gid: '999'
        mode: 0o440
    secrets: [{ source: cookie, mode: 0400, uid: '999' }]
    deploy:
      mode: replicated
      replicas: 3
      endpoint_mode: dnsrr
      update_config: { parallelism: 1, delay: 30s, order: stop-first, failure_action: pause }
      placement: { max_replicas_per_node: 1 }
networks:
  queue: { driver: overlay, driver_opts: { encrypted: 'true' }, labels: [stage=prod] }
configs:
  definitions: { external: true }
secrets:
  cookie: { external: { name: broker_cookie } }
