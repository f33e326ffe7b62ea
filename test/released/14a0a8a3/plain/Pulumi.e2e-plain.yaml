encryptionsalt: v1:5AhQYUbs5II=:v1:dAlCNE5J/pUWZ6Ib:LsXXJSCcTJV7Lkobo73+pvf/IasutQ==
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
        port: 35035
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGgM3neN3ED933EfL3pmvY416cVsspxy/pgkZNroBDXU
        role: manager
      - name: n2
        address: 10.64.1.2
        host: 127.64.1.2
        port: 42283
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIF2psaW3tFvhIzL8vUZZIPgH/K/4XnlkvNq94Cr1Fp/c
        role: worker
      - name: n3
        address: 10.64.1.3
        host: 127.64.1.3
        port: 40413
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOJk1qRnx5FOUlM+0wXmCbCIvz09MIq6G9/HDigxPSfQ
        role: worker
    stacks:
      plain:
        compose: test/released/14a0a8a3/plain/compose.yaml
        variables:
          VERSION: "3"
        secrets:
          password:
            secure: v1:lLKnWhPk4UUTAGbW:lwR7TlOC1u7yraZdfDpsbLwHKn56o+dw0A==
    backup:
      repository: s3:https://s3.example.org/backups
      volumes:
        plain_data: {}
      password:
        secure: v1:X9/DBzZnkahm55dJ:aTv+lOmvz81U5m7zoRv+7oY1KwDfO6rXCIo5woT0nbE4+io=
