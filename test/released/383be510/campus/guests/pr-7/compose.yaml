# One volume that the file declares, and one that a release adds for the `VOLUME` of an image.
services:
  web:
    build: app
    environment: { VERSION: '${VERSION}' }
    volumes: ['files:/files']
  vault:
    image: vaultwarden/server
volumes:
  files: {}
