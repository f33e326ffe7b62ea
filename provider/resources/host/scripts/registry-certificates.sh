# shellcheck shell=bash
# Installs certificates of private registries; the engine reads them at each pull. CERTIFICATES: lines with the
# registry's host and the certificate in base64. Our files have their own name, so that other files are kept.
begin 'trust the certificates of registries'
wanted=''
while read -r host certificate; do
  [ -n "$host" ] || continue
  folder=/etc/docker/certs.d/$host
  mkdir -p "$folder"
  base64 -d <<<"$certificate" | install_file "$folder/pulumi-swarm.crt"
  wanted+=" $folder/pulumi-swarm.crt "
done <<<"$CERTIFICATES"
for file in /etc/docker/certs.d/*/pulumi-swarm.crt; do
  if [ -e "$file" ] && [[ $wanted != *" $file "* ]]; then
    rm "$file"
    rmdir --ignore-fail-on-non-empty "${file%/*}"
  fi
done
