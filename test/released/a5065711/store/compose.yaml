# A site that is built on the nodes, a port for everybody, one for the members and one on loopback.
services:
  web:
    build: { context: web, args: { VERSION: '${VERSION}' } }
    ports: ['8080:80']
    configs: [page]
    deploy: { replicas: 2 }
  admin:
    image: admin:1
    ports: ['9000:9000']
  cache:
    image: cache:1
    secrets: [password]
    ports: ['127.0.0.1:6379:6379']
configs:
  page: { content: 'version ${VERSION}' }
secrets:
  password: {}
