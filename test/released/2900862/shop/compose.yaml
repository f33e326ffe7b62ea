# A database on a volume, a migration that runs once, and a site that waits for it.
services:
  database:
    image: database:1
    secrets: [password]
    volumes: ['data:/var/lib/data']
    deploy:
      placement:
        constraints: [node.role == manager]
  migrate:
    image: shop:1
    command: [migrate]
    depends_on: [database]
    deploy:
      placement:
        constraints: [node.role == manager]
  web:
    image: shop:1
    depends_on:
      migrate:
        condition: service_completed_successfully
    deploy:
      replicas: 2
secrets:
  password: {}
volumes:
  data: {}
