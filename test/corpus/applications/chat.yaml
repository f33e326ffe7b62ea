# Every form of a variable.
services:
  chat:
    image: ${REGISTRY:-registry.example.org}/chat:${TAG-latest}
    environment:
      HOME_SERVER: ${DOMAIN}
      UNBRACED: $DOMAIN
      EMPTY_DEFAULT: '${NOTHING_GIVEN:-}'
      EMPTY_KEPT: '[${GIVEN_EMPTY-unused}]'
      EMPTY_REPLACED: ${GIVEN_EMPTY:-replaced}
      WITH_COLON: ${MISSING:-http://localhost:8080}
      WITH_QUESTION: ${MISSING:-what?}
      NEEDED: ${DOMAIN:?a domain}
      NEEDED_SET: ${GIVEN_EMPTY?may be empty}
      DOLLARS: $$DOMAIN costs $$5 or $${TAG}
      TWO: ${TAG}-${CLUSTER}
    command: ['--name', '${DOMAIN}', '--port=${PORT}']
    ports: ['${PORT}:8008']
    deploy:
      replicas: ${REPLICAS}
      resources: { limits: { memory: '${MEMORY:-1g}' } }
    labels:
      rule: Host(`${DOMAIN}`)
