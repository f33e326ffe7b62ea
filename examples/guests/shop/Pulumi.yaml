name: shop
runtime: nodejs
plugins:
  providers:
    - name: swarm
      path: .
