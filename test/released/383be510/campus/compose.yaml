# Data in volumes, in folders of the node, and in the `VOLUME`s of images.
services:
  database:
    image: postgres:17
    volumes: ['data:/var/lib/postgresql/data']
    secrets: [password]
  broker:
    image: rabbitmq:4.2
    volumes: ['queues:/var/lib/rabbitmq']
  vault:
    image: vaultwarden/server
  gallery:
    image: gallery:1
    deploy: { replicas: 2 }
  audit:
    image: audit:1
  letters:
    image: letters:1
    volumes: ['/var/lib/letters:/letters']
  reports:
    image: reports:1
    volumes: ['/srv/reports:/reports']
  web:
    image: site:${VERSION}
    env_file: web.env
    networks: [default, back]
    deploy: { replicas: 2 }
networks:
  back: { internal: true }
secrets:
  password: {}
volumes:
  data: {}
  queues: {}
