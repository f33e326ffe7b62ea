# shellcheck shell=bash
# Paths of the firewall's rules, and the placeholders in them.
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
