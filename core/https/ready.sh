#!/bin/sh
# The health check of a proxy: ends as soon as Caddy listens. Swarm stops the next proxy only then.
set -eu

# Docker before 25 has one interval for the first check and all later ones. A check every second would wear a small
# board, and isn't needed: when Caddy ends, so does its container.
[ ! -e /dev/shm/ready ] || exec sleep 300

# Port 80 or 443 in the state LISTEN. A new proxy has only 80 at first, where it passes on challenges.
until grep -Eqs ':(0050|01BB) 0+:0000 0A' /proc/net/tcp6 /proc/net/tcp; do sleep 0.2; done
: >/dev/shm/ready
