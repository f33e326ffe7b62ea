encryptionsalt: v1:tvqIxgNXLI0=:v1:oxfFHe1unU3ODcrD:leY7FDY2Rtz1Q4u0IBVTV4OH5DTasA==
config:
  swarm:environment:
    machines:
      kind: existing
    ssh:
      user: root
      privateKeyFile: id_ed25519
    nodes:
      - name: n1
        address: 10.64.1.1
        host: 127.64.1.1
        port: 45489
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBInH9u30iapl7X/G5X5iCAr6AulTeQalvDMPlq/xIhg
        role: manager
      - name: n2
        address: 10.64.1.2
        host: 127.64.1.2
        port: 40627
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJYTjl0e1Sz0Zhp1zdptuA2+TpyR8AhVugm973IZ+CH0
        role: worker
      - name: n3
        address: 10.64.1.3
        host: 127.64.1.3
        port: 32825
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICOBQHbvQYd8lgTIEwXDl3tQ0mweMKOqPUTjZdIDSNrV
        role: worker
    confirm: true
    hosts:
      firewall:
        publishedPorts: closed
        allow:
          - port: 80
    engine:
      source:
        kind: docker
        keepInstalled: true
    volumes:
      default: pinned
    startFirst: true
    build: {}
    stacks:
      guided:
        compose: test/released/14a0a8a3/guided/compose.yaml
        envFileFormat: compose
        stableHostnames: true
        variables:
          VERSION: "3"
        secrets:
          password:
            secure: v1:m9qsd7gy18Qp4x8I:TBUaK6nQ7WXm4EUfz0iB4fRTJrzSPBiHZA==
    backup:
      repository: s3:https://s3.example.org/backups
      volumes:
        guided_data: {}
        guided_queues: {}
      password:
        secure: v1:+TycWzESfG89nfhO:Rf7EC4yefBNiPoFqNYBp10mMzuDvhxwKfBeFP7SX9546+cw=
