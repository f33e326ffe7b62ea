name: swarm-on-hetzner
runtime: nodejs
plugins:
  providers:
    - name: swarm
      path: .
