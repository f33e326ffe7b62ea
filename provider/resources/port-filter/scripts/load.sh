#!/bin/sh
# Loads the rules of pulumi-swarm for published ports. Docker only starts if this succeeds.
# --check: fails unless the kernel still has them as they were loaded.
set -e
PATH=$PATH:/usr/sbin:/sbin
loaded=/var/lib/pulumi-swarm/loaded-ports
cd /etc/pulumi-swarm/ports
# At a boot, two units run this.
exec 9<.
flock 9

load() {
  if [ "$tool" = nft ]; then
    nft -f "$file"
    return
  fi
  "$tool-restore" -w --noflush "$file"
  for hook in INPUT FORWARD; do
    "$tool" -w -t mangle -C $hook -j "SWARM-$id-$hook" 2>/dev/null || "$tool" -w -t mangle -I $hook -j "SWARM-$id-$hook"
  done
}

list() {
  if [ "$tool" = nft ]; then
    nft -s list table inet "pulumi_swarm_ports_$id"
  else
    "$tool" -w -t mangle -S | grep -F "SWARM-$id-"
  fi
}

for file in *.nft *.iptables *.ip6tables; do
  id=${file%.*} tool=${file#*.}
  [ -e "$file" ] || continue
  [ "$tool" != ip6tables ] || [ -e /proc/net/if_inet6 ] || continue
  if [ "${1:-}" = --check ]; then
    active=$(list)
    [ "$active" = "$(cat "$loaded/$file")" ]
  else
    load
    # A full disk must not keep Docker from starting.
    { mkdir -p "$loaded" && list >"$loaded/$file"; } || true
  fi
done
