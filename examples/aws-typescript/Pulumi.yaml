name: visit-counter
description: A web application with PostgreSQL and HTTPS, on a Docker Swarm in its own VPC
runtime: nodejs
plugins:
  providers:
    - name: swarm
      path: .
