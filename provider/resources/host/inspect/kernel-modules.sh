# shellcheck shell=bash
# Shows the modules of swarm networks only if they are not as wanted.

# is_loaded MODULE: succeeds if it is loaded or built in.
is_loaded() {
  [ -d "/sys/module/${1//-/_}" ] || [[ $'\n'$(exec modprobe --quiet --show-depends "$1" 2>/dev/null) == *$'\nbuiltin '* ]]
}

# find_state MODULE: sets `state`. `lines` has the modules that are loaded at every boot.
find_state() {
  state=''
  if ! is_among "$1" "${lines[@]}"; then
    ! is_loaded "$1" || state='loaded until the next boot'
  elif is_loaded "$1"; then
    state=loaded
  else
    state='loaded from the next boot on'
  fi
}

swarm_modules=/etc/modules-load.d/swarm.conf
[ -e "$swarm_modules" ] || show_setting kernelModules '' 'those of swarm networks'
read_lines "$swarm_modules"
for module in "${lines[@]}"; do
  find_state "$module"
  [ "$state" = loaded ] || show_setting "kernelModules.$module" "$state" loaded
done

modules=()
[ -z "$EXTRA_MODULES" ] || mapfile -t modules <<<"$EXTRA_MODULES"
read_lines /etc/modules-load.d/swarm-hosts.conf
for module in "${modules[@]}"; do
  find_state "$module"
  show_setting "kernelModules.$module" "$state" loaded
done
for module in "${lines[@]}"; do
  ! is_among "$module" "${modules[@]}" || continue
  find_state "$module"
  show_setting "kernelModules.$module" "$state" ''
done
