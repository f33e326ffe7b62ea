# A web service, a worker and a migration, without a health check or an update_config. Each release has another VERSION.
x-app: &app
  image: ${IMAGE}
  environment: { VERSION: '${VERSION}' }
  stop_grace_period: 1s

services:
  migrate:
    <<: *app
    command: [sh, -c, 'true']
  web:
    <<: *app
    ports: ['8081:80']
    configs: [{ source: page, target: /www/index.html }]
    depends_on: &migrated
      migrate: { condition: service_completed_successfully }
  worker:
    <<: *app
    depends_on: *migrated

configs:
  page: { content: '${VERSION}' }
