# shellcheck shell=bash
# Allows forwarding between containers and networks, and applies iptables rules to bridged packets.
# Runs after the kernel modules, as br_netfilter provides the bridge parameters.
begin 'set kernel parameters'
lines=('# Kernel parameters of Docker swarm networks')
for setting in \
  net.ipv4.ip_forward=1 \
  net.bridge.bridge-nf-call-iptables=1 \
  net.bridge.bridge-nf-call-ip6tables=1; do
  parameter=${setting%=*}
  parameter=/proc/sys/${parameter//.//}
  value=${setting#*=}
  [ -e "$parameter" ] || continue
  lines+=("$setting")
  if [ "$(<"$parameter")" != "$value" ]; then
    printf '%s\n' "$value" >"$parameter"
  fi
done
printf '%s\n' "${lines[@]}" | install_file /etc/sysctl.d/90-swarm.conf
