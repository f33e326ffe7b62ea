#!/bin/sh
# gateway.sh SOCKET: runs Caddy as a gateway, see gateway.ts.
set -eu

# A new gateway starts beside the old one, and takes the name over once it listens.
socket=$1
NEW_SOCKET=$(mktemp -u "$socket.XXXXXX")
export NEW_SOCKET

# shellcheck disable=SC2317 # the trap calls it
stop() {
  [ -e /dev/shm/serving ] || exit 0
  kill "$(cat /dev/shm/caddy.pid)"
  wait $!
  # Unless a successor has taken the name.
  [ "$(ls -i "$socket")" != "$(cat /dev/shm/inode)" ] || rm "$socket"
  exit 0
}
trap stop TERM INT

# Caddy detaches itself but keeps the pipe, so cat ends when Caddy does.
{
  caddy start --config /gateway.json --pidfile /dev/shm/caddy.pid
  mv "$NEW_SOCKET" "$socket"
  ls -i "$socket" >/dev/shm/inode
  : >/dev/shm/serving
} | cat &
wait $!
echo 'Caddy has ended without being stopped' >&2
exit 1
