# shellcheck shell=bash
# reachability.sh <target>...: connects to each, sends nothing, and prints it with its result: ok, refused, silent or held.
# A later line replaces an earlier one. WAIT_SECONDS: for all of them. The targets:
#   own/<port>               this node's published port
#   node/<port>/<address>    another node's published port
#   task/<port>/<address>    a task, from the namespace of the routing mesh, as its balancer connects
#   count/<port>[/<pid>]     no connection: prints the packets that Docker's rule has translated, and those that have
#                            entered the routing mesh or, in host mode, the container of that process; `-` if unknown
set -u
export LC_ALL=C
mesh=/run/docker/netns/ingress_sbox

try() {
  local way port address error
  IFS=/ read -r way port address <<<"$1"
  [ "$way" != own ] || address=$gateway
  echo "$1 silent"
  # Only a failure pays for the process that catches the message.
  if { : <>"/dev/tcp/$address/$port"; } 2>/dev/null || error=$({ : <>"/dev/tcp/$address/$port"; } 2>&1); then
    echo "$1 ok"
  elif [[ $error == *refused* ]]; then
    echo "$1 refused"
  fi
}

try_all() {
  for target; do try "$target" & done
  wait
}

# dockerd listens on each port of the mesh to reserve it, and never accepts. Without Docker's rules, the kernel completes
# a connection to that socket, where it stays without an inode.
unaccepted() {
  local sockets local_end remote_end details
  sockets=$(ss -Htne state close-wait src "$gateway" dst "$gateway") || exit
  while read -r _ _ local_end remote_end details; do
    [[ " $details " != *' ino:0 '* ]] || echo "${local_end##*:} ${remote_end##*:}"
  done <<<"$sockets"
}

# packets PORT ACTION: reads the output of iptables-save.
packets() {
  awk -F '[][:]' -v rule="-p tcp .*--dport $1 .*-j $2" '$0 ~ rule { sum += $2; found = 1 } END { print found ? sum : "-" }'
}

count() {
  local port pid entered
  IFS=/ read -r _ port pid <<<"$1"
  if [ -z "$pid" ]; then
    entered=$(nsenter --net="$mesh" iptables-save -c -t mangle | packets "$port" MARK)
  else
    entered=$(awk '$2 == "00000000" { device = $1 ":" } $1 == device { print $3 }' "/proc/$pid/net/"{route,dev})
  fi
  echo "$1 $(iptables-save -c -t nat | packets "$port" DNAT) ${entered:--}"
}

ports=() tasks=()
for target; do
  case $target in
    count/*) count "$target" ;;
    task/*) tasks+=("$target") ;;
    *) ports+=("$target") ;;
  esac
done
[ $((${#ports[@]} + ${#tasks[@]})) -gt 0 ] || exit 0

# Docker's rules treat this address like the public one, which a node behind NAT doesn't have. 127.0.0.1 would lead to
# docker-proxy in host mode, which accepts whether the task does or not.
read -r _ _ _ gateway _ < <(ip -4 -oneline address show docker_gwbridge) || exit
export gateway=${gateway%/*}
export -f try try_all
before=$(unaccepted) || exit
# timeout ends the whole process group.
in_time=(timeout "$WAIT_SECONDS" bash --norc -c 'try_all "$@"' reachability)
[ ${#tasks[@]} = 0 ] || nsenter --net="$mesh" "${in_time[@]}" "${tasks[@]}" &
[ ${#ports[@]} = 0 ] || "${in_time[@]}" "${ports[@]}"
wait
after=$(unaccepted) || exit
[ "$after" != "$before" ] || exit 0
# A program that does accept, such as docker-proxy, may be slow.
sleep 1
unaccepted | grep -vxF -e "$before" | grep -xF -e "$after" | sed 's|\(.*\) .*|own/\1 held|'
