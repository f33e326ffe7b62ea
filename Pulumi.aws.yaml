# yaml-language-server: $schema=docs/environment.schema.json
# Five machines on AWS, made and removed with the environment: three managers and two workers, spread over three
# availability zones, so that the loss of any one of them leaves a working swarm.
#
# Before the first run, on this computer:
# 1. Credentials of AWS, as its own command line has them: `aws configure`, or AWS_PROFILE.
# 2. Your own network in `sshFrom` and `publish` below: what you are seen as from outside, followed by /32.
config:
  swarm:environment:
    machines:
      kind: aws
      region: eu-central-1
      sshFrom:
        - 203.0.113.7/32
      # What isn't listed here answers to nobody outside, whatever the stacks publish.
      publish:
        - port: 80
        # For you, not for everybody: the visualizer has no login, and shows all nodes and services.
        - port: 8080
          from:
            - 203.0.113.7/32
    nodes:
      # The number at the end of a name says in which zone a machine is made: 1 in a, 2 in b, 3 in c, 4 in a again.
      - name: manager1
        role: manager
        labels:
          zone: a
      - name: manager2
        role: manager
        labels:
          zone: b
      - name: manager3
        role: manager
        labels:
          zone: c
      - name: worker1
        role: worker
        labels:
          zone: a
      - name: worker2
        role: worker
        labels:
          zone: b
    # One node builds these and the others get a copy, so there is no registry to set up (docs/images.md).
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
