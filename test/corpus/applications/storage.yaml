# Object storage over four services, with braces and dots that mean something to it and not to us.
x-disk: &disk
  image: example/objects:2024-06
  command: server --console-address ":9001" http://disk{1...4}/data
  environment: { ROOT_USER_FILE: access, ROOT_PASSWORD_FILE: secret }
  secrets: [access, secret]
  networks: [objects]
  healthcheck:
    { test: ['CMD', 'curl', '-f', 'http://localhost:9000/health/live'], interval: 30s, timeout: 20s, retries: 3 }
services:
  disk1:
    {
      <<: *disk,
      hostname: disk1,
      volumes: ['objects1:/data'],
      deploy: { placement: { constraints: [node.labels.disk1 == true] } },
    }
  disk2:
    {
      <<: *disk,
      hostname: disk2,
      volumes: ['objects2:/data'],
      deploy: { placement: { constraints: [node.labels.disk2 == true] } },
    }
  disk3:
    {
      <<: *disk,
      hostname: disk3,
      volumes: ['objects3:/data'],
      deploy: { placement: { constraints: [node.labels.disk3 == true] } },
    }
  disk4:
    {
      <<: *disk,
      hostname: disk4,
      volumes: ['objects4:/data'],
      deploy: { placement: { constraints: [node.labels.disk4 == true] } },
    }
  balancer:
    image: example/nginx:1.27
    ports: ['9000:9000', '9001:9001']
    configs: [{ source: nginx, target: /etc/nginx/nginx.conf }]
    networks: [objects]
volumes: { objects1, objects2, objects3, objects4 }
networks: { objects: {} }
configs: { nginx: { file: ./nginx.conf } }
secrets: { access: { external: true }, secret: { external: true } }
