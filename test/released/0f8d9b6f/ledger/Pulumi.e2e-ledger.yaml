encryptionsalt: v1:X0Lp8Q/Ahn8=:v1:aEroCT621wbJDTi9:LqUtV9cml6uETDpFsLUJ7E68/DWT/Q==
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
        port: 32881
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILlX8xiHrCl8uYCQKAYqEWtfY9Y42LzG5Cgfs9BmwJ4R
        role: manager
      - name: n2
        address: 10.64.1.2
        host: 127.64.1.2
        port: 43811
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB0k3C0Udrx24pc3u/ZoHdNqYLy9GJAI7TBWdADptyUY
        role: worker
      - name: n3
        address: 10.64.1.3
        host: 127.64.1.3
        port: 42305
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICYFQx47UHcESvkAefhrFbfr/qoCI7F4jMFLDw3iFN43
        role: worker
    volumes:
      default: pinned
      ledger_cache: disposable
    stacks:
      ledger:
        compose: test/released/0f8d9b6f/ledger/compose.yaml
        variables:
          VERSION: "3"
        secrets:
          password:
            secure: v1:gCMg7IjFyWD+StIy:XS4EUK7eKcjJ/vcQGbMEvv/qLOp+FTmh+A==
