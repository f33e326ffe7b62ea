encryptionsalt: v1:KVXMy+tQeWU=:v1:kVzAvwb3yLWRynqw:8nbkzxcHDCq9esk57P5JbNo0KU8ofw==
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
        port: 44017
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7cPQSys5Ys0RBR3Sb0N2NyeT8TbofTZWKVtEhTyTKr
        role: manager
        labels:
          zone: a
      - name: n2
        address: 10.64.1.2
        host: 127.64.1.2
        port: 35919
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGgGIMteYQej31U3l47HH/Pogxt6eDg8py6HIfoV2iR5
        role: worker
        labels:
          zone: b
      - name: n3
        address: 10.64.1.3
        host: 127.64.1.3
        port: 32783
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIK3ahTrYuMVmbwyXZRB/MjA0OjJat9w/zRzy6tJZiBZG
        role: worker
        labels:
          zone: c
    cluster:
      autolock: true
      taskHistoryLimit: 2
      heartbeatPeriodSeconds: 10
      certificateExpiryHours: 720
      defaultAddressPools:
        - 10.128.0.0/16
      subnetSize: 25
      dataPathPort: 4790
    volumes:
      default: pinned
    stacks:
      shop:
        compose: test/released/2900862/shop/compose.yaml
        secrets:
          password:
            secure: v1:RWmL+4l/hL51ge2N:0wzzST9tGhk3ETuLHo9Npk9qET0uWtLeslQumaJLGx0adr58IfBFpg==
    https:
      issuer: internal
      nodes:
        - n1
      sites:
        shop.example.org: shop_web:8080
