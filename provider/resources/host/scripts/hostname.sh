# shellcheck shell=bash
# Sets the host name and adds it to /etc/hosts. Without the entry, sudo and others wait for a name server.
begin 'set the host name'
install_file /etc/hostname <<<"$MACHINE"
if [ "$(</proc/sys/kernel/hostname)" != "$MACHINE" ]; then
  printf '%s\n' "$MACHINE" >/proc/sys/kernel/hostname
fi

# At every boot, cloud-init would restore its own host name and hosts file, unless the machine's user-data overrides
# this.
if [ -d /etc/cloud/cloud.cfg.d ]; then
  printf '%s\n' 'preserve_hostname: true' 'manage_etc_hosts: false' | install_file /etc/cloud/cloud.cfg.d/99-swarm.cfg
fi

begin 'write the host name to /etc/hosts'
own_entry='# this machine, see /etc/hostname'
for file in $(hosts_files); do
  {
    while IFS= read -r line || [ -n "$line" ]; do
      [[ $line == *"$own_entry" ]] || printf '%s\n' "$line"
    done <"$file"
    printf '127.0.1.1 %s %s\n' "$MACHINE" "$own_entry"
  } | install_file "$file"
done
