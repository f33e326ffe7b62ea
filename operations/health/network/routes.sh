# shellcheck shell=bash
# routes.sh <name or address>:<port>/<site>/<path>...: asks each as a gateway does, from its network and through its DNS server,
# with programs of the node. Prints each <name or address>:<port> with its result: ok, unknown-name, refused, silent, hangs or tls.
# Runs after speaks-tls.sh.
set -eu

# ask ADDRESS PORT METHOD SITE/PATH: prints the start of any answer. Also returns when the server closes the connection.
ask() {
  local first='' rest=''
  exec 3<>"/dev/tcp/$1/$2" || exit
  echo connected
  trap '' PIPE
  printf '%s /%s HTTP/1.1\r\nHost: %s\r\nUser-Agent: pulumi-swarm\r\nConnection: close\r\n\r\n' "$3" "${4#*/}" "${4%%/*}" >&3
  read -r -d '' -n 1 -u 3 first && read -r -n 11 -t 0.2 -u 3 rest
  echo "$first$rest"
}

try() {
  local target=${1%%/*} name=${1%%:*} method=OPTIONS seconds=2 tries=3 address output result
  # The gateway tries again too.
  while ((tries-- > 0)); do
    result=unknown-name
    address=$name
    [[ $name =~ ^[0-9.]+$ ]] || read -r address _ < <(timeout 3 getent -s dns ahostsv4 "$name.") || continue
    result=ok
    output=$(LC_ALL=C timeout "$seconds" bash --norc -c 'ask "$@"' ask "$address" "${target#*:}" "$method" "${1#*/}" 2>&1) && break
    case $output in
      connected*) result=hangs ;;
      *refused*) result=refused ;;
      *) result=silent ;;
    esac
    # Most servers answer OPTIONS without any work. A busy one, or one that ignores the method, gets a second chance.
    [ "$result $method" != 'hangs OPTIONS' ] || method=GET seconds=$ANSWER_SECONDS tries=1
  done
  if [[ $result == ok && ($output != *HTTP/* || $output == *' 400') ]]; then
    if timeout 2 bash --norc -c 'speaks_tls "$@"' tls "$address" "${target#*:}" 2>/dev/null; then result=tls; fi
  fi
  echo "$target $result"
}

try_all() {
  # Only this process and its children see the mount.
  mount --bind "$1" /etc/resolv.conf || exit
  for target in "${@:2}"; do try "$target" & done
  wait
}

export -f ask try try_all
export ANSWER_SECONDS
nsenter --target "$PROXY_PID" --net unshare --mount bash --norc -c 'try_all "$@"' routes "$RESOLV_CONF" "$@"
