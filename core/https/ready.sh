#!/bin/sh
# The health check of the generated services: ends as soon as the container's script says that it serves.
set -eu

# Docker before 25 has one interval for the first check and all later ones. A check every second would wear a small
# board, and isn't needed: when Caddy ends, so does its container.
[ ! -e /dev/shm/ready ] || exec sleep 300

until [ -e /dev/shm/serving ]; do sleep 0.2; done
: >/dev/shm/ready
