# A service with a volume of each kind.
services:
  app:
    image: registry.lab:5000/swarm/demo:1
    volumes:
      - plain:/plain
      - shared:/shared
      - bound:/bound
    deploy:
      placement:
        constraints: [node.hostname == node2]

volumes:
  plain:
    labels: { owner: 'Anna, "sales"' }
  shared:
    driver_opts: { type: nfs, o: 'addr=10.173.0.11,nfsvers=4.1,noatime', device: ':/srv/share' }
  bound:
    driver_opts: { type: none, o: bind, device: /srv/team/bound }
