# shellcheck shell=bash
declare -A declared=()
for file in /etc/docker/certs.d/*/pulumi-swarm.crt; do
  host=${file%/*}
  [ ! -e "$file" ] || declared[${host##*/}]=''
done
while read -r host certificate; do
  [ -z "$host" ] || declared[$host]=$(base64 -d <<<"$certificate")
done <<<"$CERTIFICATES"

for host in "${!declared[@]}"; do
  found=$(contents "/etc/docker/certs.d/$host/pulumi-swarm.crt")
  show_digests "registryAuthorities.$host" certificate "$found" "${declared[$host]}"
done
