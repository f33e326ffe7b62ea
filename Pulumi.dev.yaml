# yaml-language-server: $schema=docs/environment.schema.json
# Five machines on this computer, made by the lab (lab/README.md): three managers and two workers.
config:
  swarm:environment:
    machines:
      kind: uml
      lab: dev
      subnet: 10.77.0
      memory: 768 # MiB
    engine:
      daemon:
        # The lab's own registry speaks plain HTTP.
        insecure-registries:
          - 'registry.lab:5000'
        log-driver: json-file
        log-opts:
          max-size: 10m
          max-file: '3'
    nodes:
      - name: node1
        role: manager
        address: 10.77.0.11
        labels:
          zone: a
      - name: node2
        role: manager
        address: 10.77.0.12
        labels:
          zone: b
      - name: node3
        role: manager
        address: 10.77.0.13
        labels:
          zone: c
      - name: node4
        role: worker
        address: 10.77.0.14
        labels:
          zone: a
      - name: node5
        role: worker
        address: 10.77.0.15
        labels:
          zone: b
    stacks:
      home:
        compose: stacks/home/compose.yaml
        variables:
          HTTPD_IMAGE: registry.lab:5000/swarm/httpd:1
          VISUALIZER_IMAGE: registry.lab:5000/swarm/visualizer:1
    https:
      issuer: internal
      http: false # home has port 80
      nodes: [node1]
      image: registry.lab:5000/swarm/caddy:1
      sites:
        127.77.0.11: home_httpd:80 # where this computer reaches node1
