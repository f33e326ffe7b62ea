encryptionsalt: v1:Qeu4WeiyzIk=:v1:cqVpslRss4zTOukf:g/cpSyFVl4f2p6MDpt4JdvYEBBu7Yg==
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
        port: 36179
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGWF1h6rLtUJ4UIJXxO6mNN97s77hA2zBGBzGQgjihxX
        role: manager
      - name: n2
        address: 10.64.1.2
        host: 127.64.1.2
        port: 41507
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKzu5p6qzomHC9O8CwoC/REyqhMCqHZ66f0xb0jP6R+U
        role: worker
      - name: n3
        address: 10.64.1.3
        host: 127.64.1.3
        port: 42495
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMUzmgUGwqTC4jaJltyDDA8i2LadIa1IYFgHUzfN33Zr
        role: worker
    volumes:
      default: pinned
    stacks:
      journal:
        compose: test/released/eeedd1f2/journal/compose.yaml
        variables:
          VERSION: "3"
        secrets:
          password:
            secure: v1:hKcCcUW8HCFAC1nM:jKmE3UVrIc2LA3f4VE/UwBBE1daANBNYYQ==
