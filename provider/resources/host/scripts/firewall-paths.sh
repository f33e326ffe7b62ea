# shellcheck shell=bash
# Paths of the firewall's rules, the placeholders in them, and the units that load them.
firewall_folder=/etc/pulumi-swarm/firewall
firewall_unit=pulumi-swarm-firewall.service
chain=PULUMI-SWARM

# Sets `ssh_client` and `ssh_port`. Needs own-connection.sh.
read_ssh_connection() {
  read -r ssh_client _ _ ssh_port < <(ssh_connection)
  [ -n "$ssh_port" ] || stop 'the port of the SSH connection, which has to stay open, is unknown' \
    'configure sudo and sshd to keep SSH_CONNECTION'
}

# with_ssh: fills in the port and the client address of this SSH connection.
with_ssh() {
  local family=4 other=6
  [[ $ssh_client != *:* ]] || family=6 other=4
  sed -e "s/{ssh_port}/$ssh_port/; s/{ssh_client_$family}/${ssh_client%\%*}/; /{ssh_client_$other}/d"
}

# Services that delete all rules when they start or reload.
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

# has_rules_unit UNIT TEXT
has_rules_unit() {
  cmp -s - "/etc/systemd/system/$1" <<<"$2" && systemctl --quiet is-enabled "$1" 2>/dev/null &&
    cmp -s <(restarter_text "$1") "/etc/systemd/system/$(restarter_of "$1")" &&
    systemctl --quiet is-enabled "$(restarter_of "$1")" 2>/dev/null
}

# install_rules_unit UNIT TEXT: also makes systemd reload its units, which takes seconds on a slow machine.
install_rules_unit() {
  install_file "/etc/systemd/system/$1" <<<"$2"
  restarter_text "$1" | install_file "/etc/systemd/system/$(restarter_of "$1")"
  systemctl enable --quiet "$1" "$(restarter_of "$1")"
}

# remove_units UNIT...: systemd has to reload its units afterwards.
remove_units() {
  local unit
  for unit in "$@"; do
    [ ! -e "/etc/systemd/system/$unit" ] || systemctl disable --quiet --no-reload --now "$unit"
    rm -f "/etc/systemd/system/$unit"
  done
}
