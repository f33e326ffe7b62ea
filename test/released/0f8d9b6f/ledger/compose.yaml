# A database on a pinned volume, a cache on a disposable one, and a site without data.
services:
  database:
    image: database:1
    environment: { VERSION: '${VERSION}' }
    secrets: [password]
    volumes: ['data:/var/lib/data']
    # Tests remove n2.
    deploy: { placement: { constraints: [node.hostname != n2] } }
  cache:
    image: cache:1
    volumes: ['cache:/var/cache/pages']
  web:
    image: ledger:${VERSION}
    ports: ['8080:80']
    deploy: { replicas: 2 }
secrets:
  password: {}
volumes:
  data: {}
  cache: {}
