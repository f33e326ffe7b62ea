#!/bin/sh
# Loads the rules of pulumi-swarm for published ports. Docker only starts if this succeeds.
set -e
PATH=$PATH:/usr/sbin:/sbin
# firewalld deletes all rules of iptables when it reloads, which the first start of Docker makes it do.
if [ "${1:-}" = --after-each-reload ]; then
  busctl monitor --json=short --match "type=signal,interface=org.fedoraproject.FirewallD1,member=Reloaded" |
    while read -r _; do
      sh "$0"
      systemctl try-reload-or-restart pulumi-swarm-firewall.service || true
    done
  exit 1
fi
cd /etc/pulumi-swarm/ports
# At a boot, two units run this.
exec 9<.
flock 9
for file in *.nft; do [ ! -e "$file" ] || nft -f "$file"; done
for file in *.iptables *.ip6tables; do
  tool=${file#*.}
  [ -e "$file" ] || continue
  [ "$tool" = iptables ] || [ -e /proc/net/if_inet6 ] || continue
  "$tool-restore" -w --noflush "$file"
  for hook in INPUT FORWARD; do
    chain=SWARM-${file%.*}-$hook
    "$tool" -w -t mangle -C $hook -j "$chain" 2>/dev/null || "$tool" -w -t mangle -I $hook -j "$chain"
  done
done
