# shellcheck shell=bash
# Runs after parameter-file.sh. Shows the parameters of swarm networks only if they are not as wanted.

# find_value NAME=VALUE: sets `state` to the current value. `lines` has the parameters that are set at every boot.
find_value() {
  state=''
  find_parameter_file "${1%%=*}"
  [ -e "$file" ] || return 0
  single_space state "$(<"$file")"
  is_among "$1" "${lines[@]}" || state+=' until the next boot'
}

read_lines /etc/sysctl.d/90-swarm.conf
for setting in net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1; do
  find_value "$setting"
  [ "${state:-1}" = 1 ] || show_setting "sysctl.${setting%=*}" "$state" 1
done

parameters=()
[ -z "$EXTRA_PARAMETERS" ] || mapfile -t parameters <<<"$EXTRA_PARAMETERS"
read_lines /etc/sysctl.d/zz-swarm-hosts.conf
for setting in "${parameters[@]}"; do
  find_value "$setting"
  single_space wanted "${setting#*=}"
  show_setting "sysctl.${setting%%=*}" "$state" "$wanted"
done
for setting in "${lines[@]}"; do
  is_among "${setting%%=*}" "${parameters[@]%%=*}" || show_setting "sysctl.${setting%%=*}" "${setting#*=} at every boot" ''
done
