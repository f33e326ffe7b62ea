name: infra
runtime: nodejs
plugins:
  providers:
    - name: swarm
      path: .
