# A cache with a sentinel, commands as folded and literal text.
services:
  cache:
    image: example/redis:7
    command: >
      redis-server
      --maxmemory 256mb
      --maxmemory-policy allkeys-lru
      --save ""
    sysctls: { net.core.somaxconn: '511' }
    ulimits: { nofile: { soft: 10032, hard: 10032 } }
    tty: true
    stdin_open: true
    deploy:
      replicas: 11
      update_config: { delay: 10s, parallelism: 1, failure_action: pause }
  sentinel:
    image: example/redis:7
    entrypoint: sh -c
    command:
      - |
        echo "sentinel monitor main cache 6379 2" > /tmp/sentinel.conf
        exec redis-sentinel /tmp/sentinel.conf --port $${PORT:-26379}
    working_dir: /tmp
    healthcheck: { disable: true }
    deploy: { replicas: 3 }
