# A database whose data is in the VOLUME of its image, uploads on a named volume, and a site without data.
services:
  database:
    image: postgres:17
    environment: { VERSION: '${VERSION}' }
    secrets: [password]
    # Tests remove n2.
    deploy: { placement: { constraints: [node.hostname != n2] } }
  files:
    image: files:1
    volumes: ['uploads:/srv/uploads']
    deploy: { placement: { constraints: [node.hostname != n2] } }
  web:
    image: journal:${VERSION}
    ports: ['8080:80']
    deploy: { replicas: 2 }
secrets:
  password: {}
volumes:
  uploads: {}
