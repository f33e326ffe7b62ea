# Five small services: two pages, a queue, a worker and a database.
services:
  vote:
    image: example/vote
    ports: [5000:80]
    networks: [frontend]
    deploy:
      replicas: 2
      update_config: { parallelism: 2 }
      restart_policy: { condition: on-failure }
  result:
    image: example/result
    ports: ['5001:80']
    networks: [backend]
    deploy:
      replicas: 1
      update_config: { parallelism: 2, delay: 10s }
      restart_policy: { condition: on-failure }
  worker:
    image: example/worker
    networks: [frontend, backend]
    deploy:
      mode: replicated
      replicas: 1
      labels: [APP=VOTING]
      restart_policy: { condition: on-failure, delay: 10s, max_attempts: 3, window: 120s }
      placement: { constraints: [node.role != manager] }
  queue:
    image: example/redis:alpine
    ports: ['6379']
    networks: [frontend]
  db:
    image: example/postgres:9.4
    volumes: [db-data:/var/lib/postgresql/data]
    networks: [backend]
    deploy: { placement: { constraints: [node.role == manager] } }
networks: { frontend, backend }
volumes: { db-data }
