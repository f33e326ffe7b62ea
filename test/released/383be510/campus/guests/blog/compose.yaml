services:
  database:
    image: mariadb:11.8
    volumes: ['posts:/var/lib/mysql']
  web:
    image: blog:${VERSION}
volumes:
  posts: {}
