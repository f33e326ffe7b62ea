encryptionsalt: v1:mgomSt1aLaUp0kTZnydeRA==:v1:bmYjQvpv6701JDdh:u8z3gDLr1svbWWrRKa4w+M8qBiQs/Q==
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
        port: 41429
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBaoY1VAvzurDlR4Wyt//1cOvMAtMe8AbX+MmRdqysrg
        role: manager
      - name: n2
        address: 10.64.1.2
        host: 127.64.1.2
        port: 39951
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHdldfYfHeN5M2uiY0huZdz5eeEpuNpfqzC6kcAxIXrq
        role: worker
      - name: n3
        address: 10.64.1.3
        host: 127.64.1.3
        port: 33113
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAUbdcAJRlm/l0dxmjZdvDhVjGVSnZ9zMAHMrpqaWtjw
        role: worker
    guests: true
    stacks:
      campus:
        compose: test/released/383be510/campus/compose.yaml
        variables:
          VERSION: "3"
        secrets:
          password:
            secure: v1:RDyYwqyee9MXYX9p:NikUC5egLtl3Rl4leTxpGPIR68HgXWyE+A==
    https:
      issuer: internal
      sites:
        campus.localhost: campus_web:80
    backup:
      repository: s3:https://s3.example.org/backups
      folders:
        /var/lib/letters:
          nodes:
            - n1
      password:
        secure: v1:bV5o+lmFDoPlHJKv:/NL7sPxYp+zXb8dFmVr/v8ikrzVjElAm9dE3rmULYSe93fQ=
