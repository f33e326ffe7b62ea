# A blog and its database, the way it is found on most pages that introduce compose.
version: '3.1'

services:
  blog:
    image: example/blog
    restart: always
    ports:
      - 8080:80
    environment:
      BLOG_DB_HOST: db
      BLOG_DB_USER: exampleuser
      BLOG_DB_PASSWORD: examplepass
      BLOG_DB_NAME: exampledb
    volumes:
      - blog:/var/www/html

  db:
    image: example/mysql:8.0
    restart: on-failure
    environment:
      MYSQL_DATABASE: exampledb
      MYSQL_USER: exampleuser
      MYSQL_PASSWORD: examplepass
      MYSQL_RANDOM_ROOT_PASSWORD: '1'
    volumes:
      - db:/var/lib/mysql

volumes:
  blog:
  db:
