services:
  # Only on the worker, in a network without a gateway, and without a published port.
  hidden:
    image: registry.lab:5000/swarm/demo:1
    # Port 7000 answers when its input has ended; port 8000 listens on loopback only.
    command:
      - sh
      - -c
      - nc -ll -p 7000 -e busybox md5sum & echo inside >/tmp/index.html; httpd -p 127.0.0.1:8000 -h /tmp; exec serve
    networks: [inner]
    deploy:
      placement: { constraints: [node.role == worker] }
      update_config: { monitor: 1s }

  # Fails to start on a node that has the file /srv/broken.
  web:
    image: registry.lab:5000/swarm/demo:1
    command: [sh, -c, '[ ! -e /host/broken ] && exec serve']
    volumes: ['/srv:/host:ro']
    # Without one, swarm goes on to the next replica as soon as a process has started.
    healthcheck: { test: 'true', interval: 4s }
    deploy:
      replicas: 2
      update_config: { monitor: 2s }

  # Neither a setting nor a constraint keeps it with its volume.
  db:
    image: registry.lab:5000/swarm/demo:1
    volumes: [data:/data]
    deploy:
      update_config: { monitor: 1s }

networks:
  inner: { internal: true }

volumes:
  data:
