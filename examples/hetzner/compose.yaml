services:
  web:
    image: nginx:1.29-alpine
    environment:
      NGINX_HOST: ${SERVER_NAME}
    ports:
      - '80:80'
