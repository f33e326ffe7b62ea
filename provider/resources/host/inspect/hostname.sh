# shellcheck shell=bash
found=$(</proc/sys/kernel/hostname)
lasting=''
[ ! -r /etc/hostname ] || lasting=$(</etc/hostname)
[ "$lasting" = "$found" ] || found+=", ${lasting:-none} from the next boot on"
for file in $(hosts_files); do
  read_lines "$file"
  is_among "127.0.1.1 $MACHINE # this machine, see /etc/hostname" "${lines[@]}" || found+=", not in $file"
done
if [ -d /etc/cloud/cloud.cfg.d ] && [ ! -e /etc/cloud/cloud.cfg.d/99-swarm.cfg ]; then found+=', left to cloud-init'; fi
show_setting hostname "$found" "$MACHINE"
