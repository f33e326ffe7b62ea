# shellcheck shell=bash
# What is wanted, by registry; empty for a certificate that is only on the host.
declare -A authorities=()
for file in /etc/docker/certs.d/*/pulumi-swarm.crt; do
  host=${file%/*}
  [ ! -e "$file" ] || authorities[${host##*/}]=''
done
while read -r host certificate; do
  [ -z "$host" ] || authorities[$host]=$(base64 -d <<<"$certificate")
done <<<"$CERTIFICATES"

for host in "${!authorities[@]}"; do
  found=$(contents "/etc/docker/certs.d/$host/pulumi-swarm.crt")
  show_digests "registryAuthorities.$host" certificate "$found" "${authorities[$host]}"
done
