services:
  app:
    image: registry.lab:5000/swarm/demo:1
    stop_grace_period: 1s
    volumes: ['/srv/letters:/letters', 'shared:/shared']
volumes:
  shared:
    driver_opts: { type: nfs, o: 'addr=10.127.0.11,nfsvers=4', device: ':/srv/share' }
