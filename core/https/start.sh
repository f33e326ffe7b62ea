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

[ "$1" != validate ] || exec caddy validate --config /caddy.json
exec sh /serve.sh
