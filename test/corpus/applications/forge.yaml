# A place for code, with SSH beside the web.
services:
  forge:
    image: 'example/forge:${FORGE_VERSION:?}'
    environment:
      USER_UID: 1000
      USER_GID: 1000
      FORGE__server__ROOT_URL: https://git.${DOMAIN}/
      FORGE__server__SSH_PORT: '2222'
      FORGE__service__DISABLE_REGISTRATION: 'true'
      FORGE__log__LEVEL:
    volumes:
      - forge:/data
      - /etc/timezone:/etc/timezone:ro
      - /etc/localtime:/etc/localtime:ro
    ports:
      - '3000:3000'
      - '2222:22'
    extra_hosts:
      - 'ldap.internal:10.0.0.9'
      - 'mail.internal:10.0.0.10'
    dns: [10.0.0.53, 10.0.0.54]
    dns_search: internal
    deploy: { restart_policy: { condition: any } }
volumes:
  forge: { external: true, name: forge_data }
