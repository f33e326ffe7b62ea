name: swarm-from-parts
runtime: nodejs
plugins:
  providers:
    - name: swarm
      path: ./node_modules/pulumi-swarm/provider
