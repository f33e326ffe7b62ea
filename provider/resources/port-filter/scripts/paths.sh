# shellcheck shell=bash
# Where the port filters of a machine are. Each has a file for each tool that loads it, named ID.TOOL.
ports_folder=/etc/pulumi-swarm/ports
ports_unit=pulumi-swarm-ports.service
follower_unit=pulumi-swarm-ports-firewalld.service
docker_drop_in=/etc/systemd/system/docker.service.d/pulumi-swarm-ports.conf
shopt -s nullglob

# rules_for TOOL: prints the wanted rules.
rules_for() {
  case $1 in
    nft) with_ssh <<<"$NFTABLES_FILTER" ;;
    iptables) with_ssh <<<"$IPTABLES_FILTER" ;;
    ip6tables) with_ssh <<<"$IP6TABLES_FILTER" ;;
  esac
}

ports_unit_text() { rules_unit_text 'Rules for the ports that services of the swarm publish' "/bin/sh $ports_folder/load"; }

# Only for iptables, and only runs beside firewalld, which leaves other tables of nftables alone.
follower_unit_text() {
  printf '%s\n' '[Unit]' 'Description=Loads the rules for published ports again after firewalld has reloaded' \
    'After=firewalld.service' 'Before=docker.service' 'PartOf=firewalld.service' \
    '' '[Service]' "ExecStart=/bin/sh $ports_folder/load --after-each-reload" 'Restart=always' 'RestartSec=1' \
    '' '[Install]' 'WantedBy=firewalld.service'
}

# needs_follower TOOL
needs_follower() { [ "$1" != nft ] && command -v firewall-cmd >/dev/null; }

# Docker publishes ports as soon as it starts, also if the unit has failed or was stopped.
docker_drop_in_text() { printf '%s\n' '[Service]' "ExecStartPre=/bin/sh $ports_folder/load"; }
