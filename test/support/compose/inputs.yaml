services:
  web:
    image: nginx:1
    ports: ['${PORT}:80']
    secrets: [token]
    deploy:
      placement:
        constraints: ['node.labels.zone == ${ZONE}']
secrets:
  token: {}
