config:
  swarm:environment:
    machines:
      kind: existing
    ssh:
      user: root
      privateKeyFile: id_ed25519
      jumpHost:
        host: 127.64.1.6
        port: 45879
    nodes:
      - name: n1
        address: 10.64.1.1
        host: 127.64.1.1
        port: 45489
        hostKey: ssh-ed25519
          AAAAC3NzaC1lZDI1NTE5AAAAIEJW5xtwAKcmYPJfNIHz2MvS5I0P4KUSqb6pEsTdTa0U
        role: manager
        labels:
          zone: a
      - name: n2
        address: 10.64.1.2
        host: 127.64.1.2
        port: 44193
        role: manager
      - name: n3
        address: 10.64.1.3
        host: 127.64.1.3
        port: 46451
        hostKey: ssh-ed25519
          AAAAC3NzaC1lZDI1NTE5AAAAICGYe+m08b3RmLaUgLWw2H75Xqlx8H9LcyAJbYNPTrT3
        role: manager
        dockerDisk: /dev/sdb
      - name: n4
        address: 10.64.1.4
        host: 127.64.1.4
        port: 42899
        hostKey: ssh-ed25519
          AAAAC3NzaC1lZDI1NTE5AAAAIGFekefc7ygsAxvxp5NMfoyyvzmNil8NoAhFFXP1x66k
        role: worker
        labels:
          zone: b
        availability: drain
      - name: n5
        address: 10.64.1.5
        host: 127.64.1.5
        port: 39789
        hostKey: ssh-ed25519
          AAAAC3NzaC1lZDI1NTE5AAAAIEdGt5LcGA3XtuNpV9ZmZXegIB0KlSGWYPdB3wMTvOq6
        role: worker
        labels:
          zone: a
          disk: ssd
    registries:
      registry.lan:5000:
        certificateAuthority: |
          -----BEGIN CERTIFICATE-----
          MIIBUTCCAQOgAwIBAgIUC3zVUa+LCLZX5P8zwl7LSh5AUhwwBQYDK2VwMB0xGzAZ
          BgNVBAMMEnJlZ2lzdHJ5IG9mIGEgdGVzdDAgFw0yNjEyMjExNTQxMDVaGA8yMTI2
          MTEyNzE1NDEwNVowHTEbMBkGA1UEAwwScmVnaXN0cnkgb2YgYSB0ZXN0MCowBQYD
          K2VwAyEA0FHevUvXzX9kpxthe+I2cnMVL2HBBppAOI1MNlp0PJGjUzBRMB0GA1Ud
          DgQWBBRaf0aaUkHIq8P8cZ0HpFh/GkZKyDAfBgNVHSMEGDAWgBRaf0aaUkHIq8P8
          cZ0HpFh/GkZKyDAPBgNVHRMBAf8EBTADAQH/MAUGAytlcANBAEcre/MOuIicJHna
          JXEQ29//HugHBpd2847aiGz/uCFDl5kLmZKZM3ehx/OC6e2Ie8FayR9yrVxsnl8C
          Ecsb8gg=
          -----END CERTIFICATE-----
    hosts:
      entries: true
      packages:
        - curl
      sshKeys:
        - root
        - deploy
      sysctl:
        net.ipv4.tcp_retries2: 8
        net.ipv4.ip_default_ttl: "77"
      kernelModules:
        - nbd
      nfs:
        server: n1
        exports:
          - path: /srv/share
        mounts:
          - source: /srv/share
            target: /mnt/share
            folders:
              - registry
          - server: storage.example.org
            source: /export/home
            target: /mnt/home
            options:
              - ro
      firewall:
        policy: drop
        sshFrom:
          - 10.0.0.0/8
        allow:
          - port: 80
          - port: 8000-8010
            protocol: udp
            from:
              - members
      dockerDisk:
        filesystem: xfs
    engine:
      daemon:
        log-driver: json-file
        log-opts:
          max-size: 10m
    cluster:
      autolock: true
      taskHistoryLimit: 2
    stacks:
      web:
        compose: test/released/fda450f/applications/web.yaml
        variables:
          VERSION: "1"
        rebalance: whenNodesJoin
      data:
        compose: test/released/fda450f/applications/data.yaml
        dependsOn:
          - web
        secrets:
          password:
            secure: v1:+r5VWJ9AYopuuMIw:Gpqrd5rDcRP+Adu09WuMxVb0QE7c9Shwsyd6QU3B2kxWlYaLt6ZSaw==
      agents:
        compose:
          - test/released/fda450f/applications/agents.yaml
          - test/released/fda450f/applications/agents.override.yaml
        services:
          agent:
            image: agent:2
    backup:
      repository: s3:https://s3.example.org/backups
      volumes:
        data_data: {}
      folders:
        /srv/share:
          nodes:
            - n1
      password:
        secure: v1:ACXBipMhb03mzKpP:fav2YMuo7LKyS2VoChzJDZYQFb3FbCTktTjKAlI2JZdZJYWlYCgh
      credentials:
        AWS_SECRET_ACCESS_KEY:
          secure: v1:iE/dWm0a9nKcf1qx:JD0RCEF30qQlrdYXuvkyi5QmFfBhhIbdNQ==
encryptionsalt: v1:kghzXShP6xc=:v1:saQ7xNsQWpxcsAmR:hYS7TlcjO5cYjEYAb7DrhSh/aoQDFg==
