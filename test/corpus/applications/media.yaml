# Every kind of mount.
services:
  media:
    image: example/media
    volumes:
      - /anonymous
      - films:/films
      - series:/series:ro
      - music:/music:nocopy
      - books:/books:ro,nocopy
      - /srv/a:/a
      - /srv/b/:/b/:ro
      - /srv/c:/c:rshared
      - /srv/d:/d:rw,private
      - /srv/i:/i:ro,cached
      - type: volume
        target: /e
      - type: volume
        source: films
        target: /f
        read_only: true
        volume: { nocopy: true }
      - type: bind
        source: /srv/g
        target: /g
        bind: { propagation: rprivate }
      - type: tmpfs
        target: /h
        tmpfs: { size: 64000000 }
volumes:
  films: { driver: example/volumes:2, driver_opts: { size: 10, tier: fast } }
  series:
  music: { external: true }
  books: { external: true, name: old-books }
