encryptionsalt: v1:IfIPreC6x/4=:v1:Lnrp3JjSTiYaO3Rb:c7+VzfKJeBzuPIe0cTPrv+0kaLZ0sQ==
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
        port: 45247
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIM0/2R7A9u5ReqwVi5yaskbJ366O5d3tT4yqJO9aiWrc
        role: manager
      - name: n2
        address: 10.64.1.2
        host: 127.64.1.2
        port: 40967
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBYlTLEBTkwhFZT9BX3ibugu5INOmoaNdq/Quyroy9KT
        role: worker
      - name: n3
        address: 10.64.1.3
        host: 127.64.1.3
        port: 40057
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHTL9AHKBzMs+dicTaHTY5s09cV0j2QdWsJXMsOhUYfn
        role: worker
    stacks:
      plain:
        compose: test/released/14a0a8a3/plain/compose.yaml
        variables:
          VERSION: "3"
        secrets:
          password:
            secure: v1:fk/wihYfyWB7+SUC:hdihLKH/6H4TGWbqyfBO1B6I6xFq2EZ0bg==
    backup:
      repository: s3:https://s3.example.org/backups
      volumes:
        plain_data: {}
      password:
        secure: v1:1/3mT/eBco9aIhV/:IXnGPyn+AAAl0f/2HxtiEmMz6nfr1rbSo4RDthWpBk5YibM=
