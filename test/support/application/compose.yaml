x-app: &app
  build: .
  env_file: .env
  secrets: [db_password]

services:
  web:
    <<: *app
    restart: unless-stopped
    ports:
      - '${WEB_PORT}:80'
    volumes:
      - ./config/app.ini:/etc/shop/app.ini:ro
    depends_on:
      migrate: { condition: service_completed_successfully }
      redis: { condition: service_started }
  worker:
    <<: *app
    command: worker
    restart: unless-stopped
    depends_on:
      migrate: { condition: service_completed_successfully }
  migrate:
    <<: *app
    command: migrate
    depends_on:
      db: { condition: service_healthy }
  db:
    image: registry.lab:5000/swarm/mariadb:1
    restart: unless-stopped
    environment:
      MARIADB_DATABASE: ${DB_NAME}
      MARIADB_USER: ${DB_USER}
      MARIADB_PASSWORD_FILE: /run/secrets/db_password
      MARIADB_ROOT_PASSWORD_FILE: /run/secrets/db_root_password
    secrets: [db_password, db_root_password]
    ports:
      - '127.0.0.1:3306:3306'
    volumes:
      - dbdata:/var/lib/mysql
    healthcheck:
      test: ['CMD-SHELL', "mariadb --skip-ssl -p$$(cat /run/secrets/db_root_password) -e 'select 1'"]
      interval: 10s
      start_period: 120s
  redis:
    image: registry.lab:5000/swarm/redis:7
    restart: unless-stopped

volumes:
  dbdata:

secrets:
  db_password: { file: ./secrets/db_password }
  db_root_password: { file: ./secrets/db_root_password }
