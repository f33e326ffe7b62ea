# shellcheck shell=bash
# Sets additional kernel parameters, now and at every boot. EXTRA_PARAMETERS: lines of "name=value".
# Runs after parameter-file.sh and after the kernel modules, which provide some of the parameters.
begin 'set the kernel parameters of hosts.sysctl'

parameters=()
[ -z "$EXTRA_PARAMETERS" ] || mapfile -t parameters <<<"$EXTRA_PARAMETERS"
for setting in "${parameters[@]}"; do
  name=${setting%%=*}
  value=${setting#*=}
  find_parameter_file "$name"
  [ -e "$file" ] ||
    stop "the kernel has no parameter $name" 'correct hosts.sysctl, or add the module that provides it to hosts.kernelModules'
  single_space found "$(<"$file")"
  single_space wanted "$value"
  if [ "$found" != "$wanted" ]; then
    { printf '%s\n' "$value" >"$file"; } 2>/dev/null ||
      stop "the kernel rejects $name = $value" 'correct the value in hosts.sysctl'
  fi
done
# The last file by name takes precedence. Debian 12 links /etc/sysctl.conf as 99-sysctl.conf, and some files have no
# number.
install_lines /etc/sysctl.d/zz-swarm-hosts.conf '# Kernel parameters of hosts.sysctl' "${parameters[@]}"
# Earlier versions used this file.
install_lines /etc/sysctl.d/95-swarm-hosts.conf ''
