# shellcheck shell=bash
# port-counters.sh <counter>...: prints each with its number of packets, if the node has it. translated/<port>: by Docker's
# rule. mesh/<port>: into the routing mesh. interface/<pid>: into the container of that process, by the interface of
# published ports. tcp/<pid>: into that container, by TCP. nftables: 1 if Docker has its rules there instead of in iptables.
set -eu

# packets ACTION: reads the output of iptables-save, in which a rule begins with [packets:bytes].
packets() {
  awk -v rule="-p tcp .*--dport $number .*-j $1" '$0 ~ rule { sum += substr($1, 2); found = 1 } END { if (found) printf "%.0f", sum }'
}

for counter; do
  number=${counter#*/}
  case $counter in
    translated/*)
      [ -v nat ] || nat=$(iptables-save -c -t nat)
      count=$(packets DNAT <<<"$nat")
      ;;
    nftables) count=$(! nft list table ip docker-bridges >/dev/null 2>&1 || echo 1) ;;
    mesh/*)
      [ -v mesh ] || mesh=$(nsenter --net=/run/docker/netns/ingress_sbox iptables-save -c -t mangle || true)
      count=$(packets MARK <<<"$mesh")
      ;;
    # Published ports arrive at the interface with the default route.
    interface/*) count=$(awk '$2 == "00000000" { name = $1 ":" } $1 == name { print $3 }' "/proc/$number/net/"{route,dev}) ;;
    # The second line has the values, and InSegs is the tenth.
    tcp/*) count=$(awk '$1 == "Tcp:" && seen++ { print $11 }' "/proc/$number/net/snmp") ;;
  esac
  echo "$counter $count"
done
