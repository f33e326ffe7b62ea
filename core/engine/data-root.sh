# shellcheck shell=sh
# Comes before every script that needs Docker's data folder while the engine may be broken, so that `docker info` can't say it.
data_root=$(sed -n 's/.*"data-root" *: *"\([^"]*\)".*/\1/p' /etc/docker/daemon.json 2>/dev/null) || true
data_root=${data_root:-/var/lib/docker}
