name: swarm-from-parts
runtime: nodejs
plugins:
  providers:
    - name: swarm
      path: .
