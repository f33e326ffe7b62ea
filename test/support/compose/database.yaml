# A database with a local volume and no constraint. It writes each row to its disk before it answers.
services:
  db:
    image: registry.lab:5000/swarm/redis:7
    command: [redis-server, --appendonly, 'yes', --appendfsync, always, --protected-mode, 'no', --dir, /data]
    ports: ['6379:6379']
    volumes: ['data:/data']

volumes:
  data:
