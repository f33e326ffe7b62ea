# shellcheck shell=bash
# The systemd units that keep rules in force, for the firewall and for port filters.

# Services that delete all rules when they start, reload or stop.
other_firewalls='nftables.service iptables.service ip6tables.service netfilter-persistent.service firewalld.service'

# rules_unit_text DESCRIPTION COMMAND...: prints a unit that loads rules before the network is up, and again when
# another firewall reloads.
rules_unit_text() {
  local load=("${@:2}")
  # firewalld counts as started before it has deleted the rules of iptables (read in 1.3), but only answers afterwards.
  local wait="-/bin/sh -c '! systemctl --quiet is-active firewalld || firewall-cmd --quiet --state'"
  printf '%s\n' '[Unit]' "Description=$1" 'DefaultDependencies=no' \
    "After=local-fs.target systemd-modules-load.service ufw.service $other_firewalls" \
    'Before=network-pre.target docker.service shutdown.target' 'Wants=network-pre.target' \
    'Conflicts=shutdown.target' "ReloadPropagatedFrom=$other_firewalls" \
    '' '[Service]' 'Type=oneshot' 'RemainAfterExit=yes' "ExecStartPre=$wait" \
    "${load[@]/#/ExecStart=}" "${load[@]/#/ExecReload=}" '' '[Install]' 'WantedBy=multi-user.target'
}

# restarter_of UNIT: prints the name of the unit that restarts it whenever another firewall has started.
restarter_of() { printf '%s\n' "${1%.service}-restart.service"; }

# restarter_text UNIT. PartOf= would do the same, but then systemd refuses to restart firewalld: that also stops
# nftables.service, so the unit would have to stop and to restart at once.
restarter_text() {
  printf '%s\n' '[Unit]' "Description=Restarts $1 after another firewall has started" 'DefaultDependencies=no' \
    "After=$other_firewalls $1" '' '[Service]' 'Type=oneshot' "ExecStart=/bin/systemctl --no-block restart $1" \
    '' '[Install]' "WantedBy=$other_firewalls"
}

# stop_hooks_of UNIT: prints the paths of the drop-ins that reload it whenever another firewall has stopped.
stop_hooks_of() {
  local other
  for other in $other_firewalls; do printf '%s\n' "/etc/systemd/system/$other.d/${1%.service}.conf"; done
}

# stop_hook_text UNIT. `-`: it must not fail the other service, as at a shutdown. `+`: it runs outside of that one's sandbox.
stop_hook_text() { printf '%s\n' '[Service]' "ExecStopPost=-+/bin/systemctl --no-block try-reload-or-restart $1"; }

# has_stop_hooks UNIT
has_stop_hooks() {
  local hook text
  text=$(stop_hook_text "$1")
  for hook in $(stop_hooks_of "$1"); do [[ -e $hook && $(<"$hook") == "$text" ]] || return 1; done
}

# has_rules_unit UNIT TEXT
has_rules_unit() {
  cmp -s - "/etc/systemd/system/$1" <<<"$2" && systemctl --quiet is-enabled "$1" 2>/dev/null &&
    cmp -s <(restarter_text "$1") "/etc/systemd/system/$(restarter_of "$1")" &&
    systemctl --quiet is-enabled "$(restarter_of "$1")" 2>/dev/null && has_stop_hooks "$1"
}

# install_rules_unit UNIT TEXT: also makes systemd reload its units, which takes seconds on a slow machine.
install_rules_unit() {
  local hook
  for hook in $(stop_hooks_of "$1"); do
    mkdir -p "${hook%/*}"
    stop_hook_text "$1" | install_file "$hook"
  done
  install_file "/etc/systemd/system/$1" <<<"$2"
  restarter_text "$1" | install_file "/etc/systemd/system/$(restarter_of "$1")"
  systemctl enable --quiet "$1" "$(restarter_of "$1")"
}

# follower_of UNIT: prints the name of the unit that reloads it whenever firewalld has reloaded. systemd doesn't learn of
# `firewall-cmd --reload`, nor of the reload that the first start of Docker causes.
follower_of() { printf '%s\n' "${1%.service}-firewalld.service"; }

# needs_follower TOOL: firewalld deletes all rules of iptables, but leaves other tables of nftables alone.
needs_follower() { [ "$1" != nft ] && command -v firewall-cmd >/dev/null; }

# follower_text UNIT
follower_text() {
  local reloads='busctl monitor --json=short --match type=signal,interface=org.fedoraproject.FirewallD1,member=Reloaded'
  printf '%s\n' '[Unit]' "Description=Reloads $1 after firewalld has reloaded" \
    'After=firewalld.service' 'Before=docker.service' 'PartOf=firewalld.service' \
    '' '[Service]' "ExecStart=/bin/sh -c '$reloads | while read -r _; do systemctl reload-or-restart $1; done'" \
    'Restart=always' 'RestartSec=1' '' '[Install]' 'WantedBy=firewalld.service'
}

# has_follower UNIT
has_follower() { cmp -s <(follower_text "$1") "/etc/systemd/system/$(follower_of "$1")"; }

# start_follower UNIT
start_follower() {
  if ! has_follower "$1"; then
    follower_text "$1" | install_file "/etc/systemd/system/$(follower_of "$1")"
    systemctl enable --quiet "$(follower_of "$1")"
  fi
  ! systemctl --quiet is-active firewalld || systemctl restart "$(follower_of "$1")"
}

# remove_rules_unit UNIT: systemd has to reload its units afterwards.
remove_rules_unit() {
  local hook unit
  for hook in $(stop_hooks_of "$1"); do
    rm -f "$hook"
    rmdir "${hook%/*}" 2>/dev/null || true
  done
  for unit in "$(follower_of "$1")" "$(restarter_of "$1")" "$1"; do
    [ ! -e "/etc/systemd/system/$unit" ] || systemctl disable --quiet --no-reload --now "$unit"
    rm -f "/etc/systemd/system/$unit"
  done
}
