# shellcheck shell=bash
# servers.sh <target>...: looks into the networks of containers, with programs of the node.
#   <pid>: prints `<pid> sockets <line of /proc/net/tcp>` for each listener, and once without a line.
#   Prints `<pid> has a socket` if that process itself has one.
#   <pid>/<address>,.../<port>/<site>/<path>: asks as a proxy does. Prints `<target> answer`, with the HTTP status,
#   ok (no status), tls, hangs or refused. Runs after speaks-tls.sh.
set -u
export LC_ALL=C ANSWER_SECONDS

# request METHOD TARGET: uses the first address that takes the connection.
request() {
  local addresses address port site path line='' answer=ok
  IFS=/ read -r _ addresses port site _ <<<"$2"
  path=${2#*/*/*/*/}
  trap '' PIPE
  for address in ${addresses//,/ }; do
    exec 3<>"/dev/tcp/$address/$port" || continue
    printf '%s /%s HTTP/1.1\r\nHost: %s\r\nX-Forwarded-Proto: https\r\nAccept: */*\r\nUser-Agent: pulumi-swarm\r\nConnection: close\r\n\r\n' \
      "$1" "$path" "$site" >&3
    read -r -n 12 -u 3 line
    if [[ $line =~ ^HTTP/1\..\ ([0-9]{3})$ ]]; then answer=${BASH_REMATCH[1]}; fi
    if [[ $answer == ok || $answer == 400 ]] && speaks_tls "$address" "$port"; then answer=tls; fi
    echo "$answer"
    # A server logs an error if its client leaves before the end of the page.
    read -r -N 1000000 -t 0.3 -u 3 _
    return 0
  done
  echo refused
}
export -f request

# in_container SECONDS METHOD TARGET
in_container() {
  timeout "$1" nsenter --target "${3%%/*}" --net bash --norc -c 'request "$@"' request "$2" "$3" 2>/dev/null
}

ask() {
  local answer
  answer=$(in_container "$ANSWER_SECONDS" GET "$1")
  if [ $? = 124 ] && [ -z "$answer" ]; then
    # A path for long polls holds every GET, although its server works.
    if in_container 2 OPTIONS "$1" >/dev/null; then answer=ok; else answer=hangs; fi
  fi
  [ -z "$answer" ] || echo "$1 answer $answer"
}

for target; do
  if [[ $target == */* ]]; then ask "$target" & fi
done
wait
for target; do
  [[ $target != */* && -r /proc/$target/net/tcp ]] || continue
  echo "$target sockets "
  find "/proc/$target/fd" -lname 'socket:*' -printf "$target has a socket\n" -quit 2>/dev/null
  # A kernel without IPv6 has no tcp6.
  sed -n "/ 0A /s/^/$target sockets /p" "/proc/$target/net/tcp"{,6} 2>/dev/null || true
done
