# yaml-language-server: $schema=docs/environment.schema.json
# Three containers on this computer's Docker engine (docs/containers.md): a manager and two workers.
config:
  swarm:environment:
    machines:
      kind: containers
      portOffset: 8000 # on 127.0.0.1, the web server opens at 8080, and the visualizer at 16080
    nodes:
      - name: manager1
        role: manager
      - name: worker1
        role: worker
      - name: worker2
        role: worker
    images:
      httpd:
        context: stacks/home/httpd
      visualizer:
        context: stacks/home/visualizer
    stacks:
      home:
        compose: stacks/home/compose.yaml
        images:
          HTTPD_IMAGE: httpd
          VISUALIZER_IMAGE: visualizer
