# A reverse proxy that finds services by their labels, on the nodes' own ports.
services:
  proxy:
    image: example/proxy:v3
    command:
      - --providers.swarm.endpoint=unix:///var/run/docker.sock
      - --providers.swarm.exposedbydefault=false
      - --entrypoints.web.address=:80
      - --entrypoints.websecure.address=:443
      - --certificatesresolvers.le.acme.email=admin@${DOMAIN}
    ports:
      - { target: 80, published: 80, mode: host }
      - { target: 443, published: 443, mode: host, protocol: tcp }
      - { target: 443, published: 443, mode: host, protocol: udp }
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro
      - certificates:/certificates
    networks: [public]
    deploy:
      mode: global
      placement: { constraints: [node.role == manager] }
      update_config: { order: stop-first, delay: 15s }
      labels:
        - proxy.enable=true
        - proxy.http.routers.dashboard.rule=Host(`proxy.${DOMAIN}`)
        - proxy.http.middlewares.auth.basicauth.users=admin:$$2y$$05$$abcdefghij
  whoami:
    image: example/whoami
    networks: { public: {} }
    deploy:
      labels: { proxy.enable: 'true', proxy.http.services.whoami.loadbalancer.server.port: 80 }
networks:
  public: { external: true, name: proxy-public }
volumes:
  certificates:
