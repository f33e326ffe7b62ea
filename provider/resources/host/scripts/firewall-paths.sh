# shellcheck shell=bash
# Paths of the firewall's rules, the placeholders in them, and the unit that loads them.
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

# rules_unit_text DESCRIPTION COMMAND...: prints a unit that loads rules before the network is up. It follows other
# firewalls, so that it loads the rules again when they restart or reload, and delete them.
rules_unit_text() {
  local load=("${@:2}")
  local others='nftables.service iptables.service ip6tables.service netfilter-persistent.service firewalld.service'
  printf '%s\n' '[Unit]' "Description=$1" 'DefaultDependencies=no' \
    "After=local-fs.target systemd-modules-load.service ufw.service $others" \
    'Before=network-pre.target docker.service shutdown.target' 'Wants=network-pre.target' \
    'Conflicts=shutdown.target' "PartOf=$others" "ReloadPropagatedFrom=$others" \
    '' '[Service]' 'Type=oneshot' 'RemainAfterExit=yes' "${load[@]/#/ExecStart=}" "${load[@]/#/ExecReload=}" \
    '' '[Install]' "WantedBy=multi-user.target $others"
}
