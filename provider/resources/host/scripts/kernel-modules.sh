# shellcheck shell=bash
# Loads the modules that swarm networks need, now and at every boot. Skips modules that are built in or missing;
# Preflight checks whether the kernel supports a swarm. Source of the list: moby, contrib/check-config.sh.
begin 'load kernel modules'
wanted=(overlay bridge br_netfilter ip_vs ip_vs_rr vxlan)
# Prints `insmod <file>` for each module and its dependencies, `builtin <name>` for built-in ones, nothing for missing
# ones.
available=$(modprobe --all --quiet --show-depends "${wanted[@]}" || true)
present=()
for module in "${wanted[@]}"; do
  if [[ $available =~ (/|builtin )$module(\.ko|$'\n'|$) ]]; then present+=("$module"); fi
done
[ "${#present[@]}" = 0 ] || modprobe --all "${present[@]}"
printf '%s\n' '# Kernel modules of Docker swarm networks' "${present[@]}" | install_file /etc/modules-load.d/swarm.conf
