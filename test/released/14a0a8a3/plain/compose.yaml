# Data in every place for which this release needed a key.
services:
  database:
    image: postgres:17
    volumes: ['data:/var/lib/postgresql/data']
    secrets: [password]
  accounts:
    image: mariadb:11.8
    volumes: ['accounts:/var/lib/mysql']
  broker:
    image: rabbitmq:4.2
    volumes: ['queues:/var/lib/rabbitmq']
  vault:
    image: vaultwarden/server
  web:
    image: site:${VERSION}
    ports: ['80:80']
    deploy: { replicas: 2 }
  reports:
    image: reports:1
    volumes: ['/srv/reports:/reports']
secrets:
  password: {}
volumes:
  data: {}
  accounts: {}
  queues: {}
