# A machine as a container: Debian with systemd, an SSH server and Docker, for the architecture of the engine that builds it.
FROM debian:13-slim
COPY packages /tmp/
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive xargs apt-get install --yes --no-install-recommends </tmp/packages \
 && apt-get clean \
 && rm -f /etc/ssh/ssh_host_* /var/lib/dbus/machine-id /usr/sbin/policy-rc.d \
 && : >/etc/machine-id
COPY boot configure /usr/local/lib/machine/
RUN sh /usr/local/lib/machine/configure
CMD ["sh", "/usr/local/lib/machine/boot"]
