#!/bin/sh
# The health check of the generated services: ends as soon as the container's script says that it serves.
set -eu

# Later checks have nothing to find: when Caddy ends, so does its container. But Docker before 25 has no start_interval,
# and would start one every second. So the second check sleeps for 99 days, just within the timeout in compose.ts.
# While it does, Docker starts no other process in the container, which would fail on a full disk.
[ ! -e /dev/shm/ready ] || exec sleep $((99 * 24 * 3600))

until [ -e /dev/shm/serving ]; do sleep 0.2; done
: >/dev/shm/ready
