# Ports of each kind: on loopback, through the routing mesh and in host mode, for TCP and UDP.
services:
  db:
    image: registry.lab:5000/swarm/redis:7
    command: [redis-server, --save, '', --protected-mode, 'no']
    ports: ['127.0.0.1:6379:6379']
  web:
    image: registry.lab:5000/swarm/httpd:1
    # The image has no program that answers UDP, so this runs the Perl of the node.
    volumes: ['/:/node:ro']
    command:
      - sh
      - -c
      - >-
        httpd -p 80 -h /www; exec busybox chroot /node /usr/bin/perl -MIO::Socket::INET -e
        '$$s = IO::Socket::INET->new(LocalPort => 7, Proto => "udp"); $$s->send($$_) while $$s->recv($$_, 99)'
    stop_grace_period: 1s
    ports:
      - '8081:80'
      - '7001:7/udp'
      - { target: 80, published: 8082, mode: host }
      - { target: 7, published: 7002, protocol: udp, mode: host }
    deploy: { mode: global }
