# shellcheck shell=bash
# Where the port filters of a machine are. Each has a file for each tool that loads it, named ID.TOOL.
ports_folder=/etc/pulumi-swarm/ports
ports_unit=pulumi-swarm-ports.service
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

# Docker publishes ports as soon as it starts, also if the unit has failed or was stopped.
docker_drop_in_text() { printf '%s\n' '[Service]' "ExecStartPre=/bin/sh $ports_folder/load"; }
