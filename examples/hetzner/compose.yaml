services:
  web:
    image: nginx:stable-alpine
    environment:
      NGINX_HOST: ${SERVER_NAME}
    ports:
      - '80:80'
