#!/bin/sh
# start.sh run|validate: starts Caddy in a container of the stack `https`.
set -eu

# Caddy only takes hashes of passwords. Made here, they are in no config and no state.
for file in /run/secrets/password-*; do
  [ -e "$file" ] || continue
  hash=$({ cat "$file" && echo; } | caddy hash-password)
  export "PASSWORD_${file##*-}=$hash"
done

# The volume outlives its environment. Caddy would go on serving what a former internal authority has signed.
root=/run/secrets/root.crt
if [ -e $root ] && ! cmp -s $root /data/root.crt; then
  rm -rf /data/caddy/pki /data/caddy/certificates/local
  cat $root >/data/root.crt
fi

# New proxies start at about the same time. One that ordered its certificates while the proxy that DNS points at isn't
# listening yet would wait a minute for its next try. So each passes on challenges for a while before it orders, and this
# process shares port 80 with the next one until that is sure to listen.
if [ "$1" = run ] && [ -e /relay.json ] && [ ! -e /data/started ]; then
  caddy run --config /relay.json &
  relay=$!
  sleep 10
  (sleep 30 && kill $relay) &
fi
: >/data/started

exec caddy "$1" --config /caddy.json
