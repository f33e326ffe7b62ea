# shellcheck shell=bash
# reachability.sh <target>...: connects to each within WAIT_SECONDS, and sends nothing. Prints it with `silent`, and again with
# each result: ok, refused or held. A target is own/<port>, node/<port>/<address>, or task/<port>/<address>, which is tried
# from the namespace of the routing mesh.
set -u
export LC_ALL=C

try() {
  local port address error
  IFS=/ read -r _ port address <<<"$1"
  address=/dev/tcp/${address:-$gateway}/$port
  echo "$1 silent"
  # Only a failure pays for the process that catches the message.
  if { : <>"$address"; } 2>/dev/null || error=$({ : <>"$address"; } 2>&1); then
    echo "$1 ok"
  elif [[ $error == *refused* ]]; then
    echo "$1 refused"
  fi
}

# try_all <command before timeout>... with `targets`. timeout ends the whole process group.
try_all() {
  # shellcheck disable=SC2016 # for the inner shell
  "$@" timeout "$WAIT_SECONDS" bash --norc -c 'for target; do try "$target" & done; wait' try "${targets[@]}"
}

# dockerd listens on each port of the mesh to reserve it, and never accepts. Without Docker's rules, the kernel completes
# a connection to that socket, where it stays without an inode.
unaccepted() {
  ss -Htne state close-wait src "$gateway" | awk '/ ino:0 / { sub(/.*:/, "", $3); print $3, $4 }'
}

# Docker's rules treat this address like the public one, which a node behind NAT lacks. In host mode, 127.0.0.1 would
# lead to docker-proxy, which accepts whether the task does or not.
read -r _ _ _ gateway _ < <(ip -4 -oneline address show docker_gwbridge) || exit
export gateway=${gateway%/*}
export -f try

targets=() ports=()
for target; do
  if [[ $target == task/* ]]; then targets+=("$target"); else ports+=("$target"); fi
done
[ ${#targets[@]} = 0 ] || try_all nsenter --net=/run/docker/netns/ingress_sbox &
targets=("${ports[@]}")
try_all
wait

# Most nodes have no connection in the state CLOSE_WAIT, and grep is quicker than ss.
grep -qsE '^ *[0-9]+: [^ ]+ [^ ]+ 08 ' /proc/net/tcp /proc/net/tcp6 || exit 0
set -o pipefail
before=$(unaccepted) || exit
[ -n "$before" ] || exit 0
# These may be from before a repair, so only new ones count. A program that does accept may be slow.
mapfile -t targets < <(printf '%s\n' "$@" | grep ^own/)
try_all
sleep 1
grep -vxFf <(echo "$before") <(unaccepted) | sed 's|\(.*\) .*|own/\1 held|' || true
