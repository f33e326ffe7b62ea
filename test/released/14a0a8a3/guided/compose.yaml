# Host names of every kind, and data on a node and on NFS.
services:
  database:
    image: postgres:17
    volumes: ['data:/var/lib/postgresql/data']
    secrets: [password]
  broker:
    image: rabbitmq:4.2
    volumes: ['queues:/var/lib/rabbitmq']
  web:
    image: site:${VERSION}
    ports: ['80:80']
  api:
    image: api:1
    healthcheck: { test: 'wget -qO- http://api:8080/health' }
    deploy: { replicas: 2 }
  mail_sender:
    image: sender:1
  gallery:
    image: gallery:1
    ports: ['8081:80']
    volumes: ['pictures:/srv/pictures']
secrets:
  password: {}
volumes:
  data: {}
  queues: {}
  pictures:
    driver_opts: { type: nfs, o: 'addr=10.64.1.1,nfsvers=4', device: ':/srv/pictures' }
