# A mail server: ports of the nodes themselves, because the routing mesh hides who sends.
services:
  smtp:
    image: example/mail:14
    hostname: mail
    ports:
      - { target: 25, published: 25, protocol: tcp, mode: host }
      - { target: 587, published: 587, mode: host }
      - target: 993
        published: 993
        protocol: tcp
        mode: host
    volumes:
      - mail-data:/var/mail
      - mail-state:/var/mail-state
      - /etc/localtime:/etc/localtime:ro
    environment:
      OVERRIDE_HOSTNAME: mail.${DOMAIN}
      ENABLE_SPAM_FILTER: 1
      ENABLE_VIRUS_FILTER: 0
      POSTMASTER_ADDRESS: postmaster@${DOMAIN}
      PERMIT_DOCKER: none
    cap_add: [NET_ADMIN, SYS_PTRACE]
    stop_grace_period: 1m
    healthcheck:
      test: ['CMD-SHELL', "ss --listening --tcp | grep -P 'LISTEN.+:smtp' || exit 1"]
      timeout: 3s
      retries: 0
    deploy:
      placement: { constraints: [node.hostname == mail1] }
      restart_policy: { condition: on-failure, delay: 5s, max_attempts: 10, window: 2m }
  webmail:
    image: example/webmail:1.6
    environment:
      DEFAULT_HOST: tls://smtp
      SMTP_SERVER: tls://smtp
    volumes: [webmail:/var/db]
    ports: ['8000:80/tcp']

volumes:
  mail-data:
    driver: local
    driver_opts:
      type: nfs
      o: addr=10.0.0.5,rw,nfsvers=4.1,soft
      device: ':/export/mail'
  mail-state:
    driver_opts: { type: nfs4, o: 'addr=10.0.0.5,nolock', device: ':/export/mail-state' }
  webmail:
    labels:
      backup: nightly
