# shellcheck shell=bash
# Loads additional kernel modules, now and at every boot. EXTRA_MODULES: lines of names.
begin 'load the kernel modules of hosts.kernelModules'
modules=()
[ -z "$EXTRA_MODULES" ] || mapfile -t modules <<<"$EXTRA_MODULES"
for module in "${modules[@]}"; do
  modprobe --dry-run --quiet "$module" ||
    stop "the kernel has no module $module" 'correct hosts.kernelModules, or install the kernel that has it'
  modprobe "$module"
done
install_lines /etc/modules-load.d/swarm-hosts.conf '# Kernel modules of hosts.kernelModules' "${modules[@]}"
