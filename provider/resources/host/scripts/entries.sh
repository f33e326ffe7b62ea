# shellcheck shell=bash
# Writes the names and addresses of the other hosts. HOST_ENTRIES: lines of "address name".
begin 'write the other hosts to /etc/hosts'
for file in $(hosts_files); do install_block "$file" 'hosts of the swarm' "$HOST_ENTRIES"; done
