# A wiki on a database, passwords by files of secrets.
services:
  wiki:
    image: registry.example.org/wiki:${WIKI_VERSION:-2.5}
    environment:
      - DB_TYPE=postgres
      - DB_HOST=db
      - DB_PORT=5432
      - DB_USER=wiki
      - DB_PASS_FILE=/run/secrets/db_password
    secrets: [db_password]
    ports:
      - '80:3000'
    networks: [front, back]
    deploy:
      replicas: 2
      update_config: { parallelism: 1, delay: 10s, order: start-first }
      restart_policy: { condition: any }
  db:
    image: registry.example.org/postgres:15-alpine
    environment:
      POSTGRES_DB: wiki
      POSTGRES_USER: wiki
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets: [db_password]
    volumes:
      - db:/var/lib/postgresql/data
    networks: [back]
    healthcheck:
      test: pg_isready -U wiki -d wiki
      interval: 30s
      timeout: 5s
      retries: 5
      start_period: 1m
    deploy:
      placement:
        constraints: [node.labels.disk==ssd]
    logging:
      driver: none

networks:
  front:
  back:
    internal: true
volumes:
  db:
secrets:
  db_password:
    file: ./db_password.txt
