# Photographs: a server, a learner of faces, a cache, a database with an image by digest.
services:
  server:
    image: example/photos-server:${TAG}
    expose: ['2283']
    ports: ['2283:2283']
    environment: &env
      DB_HOSTNAME: database
      REDIS_HOSTNAME: cache
      UPLOAD_LOCATION: ./library
    volumes: [library:/usr/src/app/upload]
    healthcheck: { disable: false, test: [CMD, healthcheck] }
  learner:
    image: example/photos-ml:${TAG}
    environment: *env
    volumes: [models:/cache]
    deploy: { resources: { limits: { cpus: '2.50', memory: 4gb }, reservations: { memory: 512mb, cpus: '.25' } } }
  cache:
    image: example/valkey@sha256:2d1463258f2764328496376f5d965f20c6a67f66ea2b06dc42af351f75248792
    healthcheck: { test: redis-cli ping || exit 1 }
  database:
    image: example/postgres:14@sha256:739cdd626151ff1f796dc95a6591b55a714f341c737e27f045019ceabf8e8c52
    command: >-
      postgres
      -c shared_preload_libraries=vectors.so
      -c 'search_path="$$user", public, vectors'
      -c max_wal_size=2GB
    healthcheck:
      test: >-
        pg_isready --dbname="$${POSTGRES_DB}" || exit 1;
        Chksum="$$(psql --tuples-only --command='SELECT 1')";
        [ "$$Chksum" = '1' ] || exit 1
      interval: 5m
      start_interval: 30s
      start_period: 5m
    volumes: [pg:/var/lib/postgresql/data]
volumes: { library, models, pg }
