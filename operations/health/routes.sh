# shellcheck shell=bash
# routes.sh <name or address>:<port>...: connects to each as a proxy does, from its network and through its DNS server, with
# programs of the node. Prints each with its result: ok, unknown-name, refused or silent.
set -eu

try() {
  local name=${1%:*} port=${1##*:} address error result
  # The proxy tries again too.
  for _ in 1 2 3; do
    result=unknown-name
    address=$name
    [[ $name =~ ^[0-9.]+$ ]] || read -r address _ < <(timeout 3 getent -s dns ahostsv4 "$name.") || continue
    result=ok
    # shellcheck disable=SC2016 # for the inner shell
    error=$(LC_ALL=C timeout 2 bash --norc -c ': <>"/dev/tcp/$0/$1"' "$address" "$port" 2>&1) && break
    if [[ $error == *refused* ]]; then result=refused; else result=silent; fi
  done
  echo "$1 $result"
}

try_all() {
  # Only this process and its children see the mount.
  mount --bind "$1" /etc/resolv.conf || exit
  for target in "${@:2}"; do try "$target" & done
  wait
}

export -f try try_all
nsenter --target "$PROXY_PID" --net unshare --mount bash --norc -c 'try_all "$@"' routes "$RESOLV_CONF" "$@"
