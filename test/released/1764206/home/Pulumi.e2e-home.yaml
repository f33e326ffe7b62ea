config:
  swarm:environment:
    machines:
      kind: existing
    ssh:
      user: root
      privateKeyFile: id_ed25519
    backup:
      repository: /mnt/backups
      password: password of the backups
    nodes:
      - name: n1
        address: 10.64.1.1
        host: 127.64.1.1
        port: 42463
        hostKey: ssh-ed25519
          AAAAC3NzaC1lZDI1NTE5AAAAIOccuu3lXgET/cblF0Q+9z+9wDzvO5b19Fzf2c+XV34t
        role: manager
      - name: n2
        address: 10.64.1.2
        host: 127.64.1.2
        port: 37403
        hostKey: ssh-ed25519
          AAAAC3NzaC1lZDI1NTE5AAAAIA8piEpU3MUACopdO/kpTJsn1PDjO8beEPR/Mm2w1MKy
        role: manager
      - name: n3
        address: 10.64.1.3
        host: 127.64.1.3
        port: 39175
        hostKey: ssh-ed25519
          AAAAC3NzaC1lZDI1NTE5AAAAIEw6tbKWGMeZA7tHQhEMUWLAMMNgC2ly+kFppZrS7Biy
        role: manager
      - name: n4
        address: 10.64.1.4
        host: 127.64.1.4
        port: 45125
        hostKey: ssh-ed25519
          AAAAC3NzaC1lZDI1NTE5AAAAINMMH/4rAZ9UWXoQpVHL/jifSJQOqj6a/cHsPb1Oj6Xh
        role: worker
encryptionsalt: v1:0qOh4IXifek=:v1:R8KoIhox5CGwzoc7:QafshMgCVEOi8vXLhapFyG22dw8oyA==
