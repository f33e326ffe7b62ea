encryptionsalt: v1:/xSkxYiHMLI=:v1:MMe2YvKtlj+ApV3i:vOEjD3qefGcaWp8yi7AfPszHWjFfeQ==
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
        port: 45191
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJBEWQmu1fFGq+a2NvQAozUKAd/3H2F0XQmnAXhnF8BQ
        role: manager
      - name: n2
        address: 10.64.1.2
        host: 127.64.1.2
        port: 45013
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGKet2xh+kwJpNSQZjrGnBCa1HAZmg4e8Os9L2FMV9GE
        role: worker
      - name: n3
        address: 10.64.1.3
        host: 127.64.1.3
        port: 39911
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAYhIoqt5usG8OhAPMWvaJh+MY36u9Le7EO3//JOEzB6
        role: worker
    hosts:
      firewall:
        publishedPorts: closed
        allow:
          - port: 8080
          - port: 9000
            from:
              - members
    cluster:
      encryptNetworks: true
    startFirst: true
    stacks:
      store:
        compose: test/released/a5065711/store/compose.yaml
        variables:
          VERSION: "3"
        secrets:
          password:
            secure: v1:VpsQRVnPRDHuL7kk:YjD5nU260v6wMEuxvbIOK1AsmTPmAjY9pA==
    https:
      issuer: internal
      nodes:
        - n1
      sites:
        store.example.org: store_web:80
