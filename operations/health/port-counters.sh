# shellcheck shell=bash
# port-counters.sh <counter>...: prints each with its number of packets, if the node has it. translated/<port>: by Docker's
# rule. entered/<port>: into the routing mesh. entered/<port>/<pid>: into the container of that process, at any port.
set -eu

# packets ACTION: reads the output of iptables-save, in which a rule begins with [packets:bytes].
packets() {
  awk -v rule="-p tcp .*--dport $port .*-j $1" '$0 ~ rule { sum += substr($1, 2); found = 1 } END { if (found) printf "%.0f", sum }'
}

for counter; do
  IFS=/ read -r kind port pid <<<"$counter"
  if [ "$kind" = translated ]; then
    [ -v nat ] || nat=$(iptables-save -c -t nat)
    echo "$counter $(packets DNAT <<<"$nat")"
  elif [ -z "$pid" ]; then
    [ -v mesh ] || mesh=$(nsenter --net=/run/docker/netns/ingress_sbox iptables-save -c -t mangle || true)
    echo "$counter $(packets MARK <<<"$mesh")"
  else
    # Published ports arrive at the interface with the default route.
    echo "$counter $(awk '$2 == "00000000" { device = $1 ":" } $1 == device { print $3 }' "/proc/$pid/net/"{route,dev})"
  fi
done
