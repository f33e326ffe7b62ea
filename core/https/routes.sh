#!/bin/sh
# routes.sh STACK SECONDS: offers the sites of STACK to the proxy on this node, until SECONDS after it is told to stop. Swarm
# can't change the files of a running container, but it replaces this one for each change, also on a node that was down
# meanwhile. parts.sh describes the shared volume, and serve.sh is the other side.
set -eu
# shellcheck source=core/https/parts.sh
. /parts.sh

stack=$1
withdrawal_seconds=$2
# Unlike the clock, this never goes back while the volume exists.
read -r uptime _ </proc/uptime
folder=$(printf '/routes/part.%s+%010d.%s' "$stack" "${uptime%.*}" "${uptime#*.}")

# remove PART: in one step, as the proxy may be writing into it.
remove() {
  removed=/routes/removed.${1##*/}
  if mv "$1" "$removed" 2>/dev/null; then rm -rf "$removed"; fi
  ring /routes/bell
}

# A container that is killed leaves its part, which serves until the next one is there. Nobody opens that part's pipe.
remove_abandoned_parts() {
  for other in "/routes/part.$stack+"*; do
    if [ "$other" = "$folder" ] || [ ! -p "$other/pipe" ]; then continue; fi
    # shellcheck disable=SC2016 # the inner shell expands it
    timeout 2 sh -c ': >"$0"' "$other/pipe" || remove "$other" &
  done
  wait
}

# shellcheck disable=SC2317 # the trap calls it
stop() {
  if list_parts registered | grep -qxF "$folder"; then sleep "$withdrawal_seconds"; fi
  [ ! -e /dev/shm/serving ] || remove_abandoned_parts
  exit 0
}

# A brace in a user's text has a backslash before it.
fill_in() { printf 's|\\([^\\\\]\\){%s}|\\1%s|g\n' "$1" "$2" >>/dev/shm/edits; }

write_part() {
  cp /files/* "$folder"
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
  for name in part.txt caddy.json; do
    [ -e "/files/$name" ] || continue
    sed -f /dev/shm/edits "/files/$name" >"$folder/filled"
    mv -f "$folder/filled" "$folder/$name"
  done
}

# Tries this part with the template alone, so that no other part can make it fail. The proxy tries them all together.
validate_part() {
  has_template "$folder" || echo 'waiting for the settings of the proxy on this node' >&2
  while :; do
    # shellcheck disable=SC2046 # a list of folders without spaces
    set -- $(list_parts registered "$folder")
    if ! has_template "$1"; then
      sleep 0.2
    elif is_valid "$1" "$folder"; then
      return
    elif [ "$1" = "$folder" ] || are_registered "$1"; then
      cat /dev/shm/output >&2
      exit 1
    fi
  done
}

exit_if_refused() {
  [ -e "$folder/refusal" ] || return 0
  cat "$folder/refusal" >&2
  exit 1
}

trap stop TERM INT
trap 'remove "$folder"' EXIT
mkdir "$folder"
mkfifo "$folder/pipe"
exec 3<>"$folder/pipe"
write_part
validate_part

: >"$folder/registered"
ring /routes/bell
while [ -e /routes/running ] && [ ! -e "$folder/loaded" ]; do
  exit_if_refused
  sleep 0.2
done
: >/dev/shm/serving
remove_abandoned_parts

# A proxy that starts later may still refuse the part.
while :; do
  exit_if_refused
  read -r _ <&3 || true
done
