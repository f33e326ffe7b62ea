#!/bin/sh
# Runs Caddy with the configurations that routes.sh hands over, so that it answers every connection that the proxy takes.
# On its own it doesn't: it listens before it has loaded its certificates, and when it stops or reloads, it hangs up on
# clients that haven't sent their request yet (Go issue 75591). At these times the proxy ignores new connections, so their
# clients try again a second later, or try another proxy.
set -eu

# Published ports arrive at the address that leads out of the container. This only reads the routing table.
route=$(ip route get 192.0.2.1) || echo 'without the command ip, a change of this proxy may reset connections' >&2
address=${route#* src }
address=${address%% *}

# TCP ignores a request for a connection to a broadcast address, and goes on with those that it has (RFC 9293, MUST-57).
# The image has no packet filter that could do this. If it fails, serving is still better than not serving.
ignore_new_connections() { ip route prepend broadcast "$address" dev lo table local || true; }
take_new_connections() { ip route del broadcast "$address" dev lo table local 2>/dev/null || true; }

# launch NAME: starts Caddy with NAME.json of the loaded version, and returns when it serves.
launch() {
  caddy start --config "$loaded/$1.json" --pidfile "/dev/shm/$1.pid"
  take_new_connections
  : >/dev/shm/serving
}

# terminate NAME: Caddy removes the file when it ends.
terminate() { [ ! -e "/dev/shm/$1.pid" ] || kill "$(cat "/dev/shm/$1.pid")" || true; }

# reload FOLDER: fails if Caddy refuses that version, and goes on with the one that it has. Otherwise the new version opens
# its socket `started`, and the old one serves for two more seconds (stopping.ts).
reload() {
  terminate relay
  caddy reload --config "$1/caddy.json" >"$1/output" 2>&1 &
  until [ -S "$1/started" ] || ! kill -0 $! 2>/dev/null; do sleep 0.1; done
  [ ! -S "$1/started" ] || ignore_new_connections
  status=0
  wait $! || status=$?
  take_new_connections
  return $status
}

follow_routes() {
  : >"$loaded/loaded"
  while read -r _ <&3; do
    wanted=$(cat /routes/wanted)
    [ "$wanted" != "$loaded" ] || continue
    if reload "$wanted"; then
      loaded=$wanted
      : >"$loaded/loaded"
    else
      echo "$loaded" >/routes/wanted
      mv "$wanted/output" "$wanted/refusal"
    fi
  done
}

# shellcheck disable=SC2317 # the trap calls it
stop() {
  rm -f /routes/proxy
  [ -e /dev/shm/serving ] || exit 0
  ignore_new_connections
  terminate relay
  terminate caddy
  # Once port 80 and 443 have left the state LISTEN, waiting clients are refused, and go to the next proxy at once.
  while grep -Eqs ':(0050|01BB) 0+:0000 0A' /proc/net/tcp6 /proc/net/tcp; do sleep 0.2; done
  take_new_connections
  [ ! -e /dev/shm/caddy.pid ] || wait $!
  exit 0
}
trap stop TERM INT
trap 'rm -f /routes/proxy' EXIT

[ -p /routes/bell ] || mkfifo /routes/bell
exec 3<>/routes/bell
: >/routes/proxy
# The volume is in memory, so after a reboot the proxy waits for the current version.
until [ -e /routes/wanted ]; do sleep 0.2; done
loaded=$(cat /routes/wanted)

# New proxies start at about the same time. One that ordered its certificates while the proxy that DNS points at isn't
# listening yet would wait a minute for its next try. So each passes on challenges for a while before it orders, and this
# process shares port 80 with the next one until that is sure to listen.
if [ -e "$loaded/relay.json" ] && [ ! -e /data/started ]; then
  launch relay
  (sleep 40 && terminate relay) &
  sleep 10 &
  wait $!
else
  ignore_new_connections
fi
: >/data/started

# Caddy detaches itself but keeps the pipe, so cat ends when Caddy does.
{
  launch caddy
  exec >&2
  follow_routes
} | cat &
wait $!
echo 'Caddy has ended without being stopped' >&2
exit 1
