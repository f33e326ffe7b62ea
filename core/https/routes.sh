#!/bin/sh
# Hands a configuration to the proxy on this node, and then idles. Swarm can't change the files of a running container, but
# it replaces this one for each change, also on a node that was down meanwhile. serve.sh is the other side.
#
# /routes/version.*  a configuration with its certificates and keys; the proxy adds `loaded` or `refusal`
# /routes/wanted     the path of the version to serve
# /routes/bell       a pipe that wakes the proxy
# /routes/proxy      exists while a proxy runs
set -eu
trap 'exit 0' TERM INT

folder=$(mktemp -d /routes/version.XXXXXX)
cp /files/* "$folder"

# A brace in a user's text has a backslash before it.
fill_in() { printf 's|\\([^\\\\]\\){%s}|\\1%s|g\n' "$1" "$2" >>/dev/shm/edits; }

fill_in folder "$folder"
# The volume with the certificates outlives an authority. Under a former authority's id, Caddy would serve what that has signed.
if [ -e /files/root.crt ]; then
  digest=$(sha256sum </files/root.crt)
  fill_in authority "$(printf 'root-%.12s' "$digest")"
fi
# Caddy only takes hashes of passwords. Made here, they are in no config and no state.
for file in /run/secrets/password-*; do
  [ -e "$file" ] || continue
  hash=$({ cat "$file" && echo; } | caddy hash-password)
  fill_in "${file##*/}" "$hash"
done
# Caddy 2.6 refuses the setting that keeps WebSockets open.
case $(caddy version) in
  2.6.* | v2.6.*) echo 's|"stream_close_delay":"[^"]*",||g' >>/dev/shm/edits ;;
esac
sed -f /dev/shm/edits /files/caddy.json >"$folder/filled"
mv -f "$folder/filled" "$folder/caddy.json"
caddy validate --config "$folder/caddy.json"

echo "$folder" >"$folder/path"
mv "$folder/path" /routes/wanted
[ ! -p /routes/bell ] || echo 1<>/routes/bell
while [ -e /routes/proxy ] && [ ! -e "$folder/loaded" ]; do
  if [ -e "$folder/refusal" ]; then
    cat "$folder/refusal" >&2
    exit 1
  fi
  sleep 0.2
done

for other in /routes/version.*; do
  [ "$other" = "$folder" ] || rm -rf "$other"
done
: >/dev/shm/serving
while :; do
  sleep 86400 &
  wait $!
done
