services:
  site:
    image: ${IMAGE:-site:1}
    ports: ['8080:80']
