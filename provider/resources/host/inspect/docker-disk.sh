# shellcheck shell=bash
# MiB of a disk that may stay unused, as LVM needs some space itself.
slack=16

# unused_mib DISK: prints by how much the disk has grown since the volume was created.
unused_mib() {
  pvs --noheadings --nosuffix --units m --options dev_size,pv_size "$1" 2>/dev/null | awk '{ printf "%d", $1 - $2 }'
}

found=''
mounted=$(findmnt --noheadings --output SOURCE "$DOCKER_DISK_MOUNT" 2>/dev/null | tail -n 1 || true)
if [ -n "$mounted" ] && [ "$(readlink -f "$mounted")" = "$(readlink -f /dev/pulumi_swarm/docker)" ]; then
  disk=$(vgs --noheadings --options pv_name pulumi_swarm 2>/dev/null | xargs -r readlink -f || true)
  found="$disk $(findmnt --noheadings --output FSTYPE "$DOCKER_DISK_MOUNT" | tail -n 1)"
  unused=$(unused_mib "$disk") || unused='' found+=', size unknown'
  [ "${unused:-0}" -le "$slack" ] || found+=", $unused MiB of it unused"
  [ -e /etc/systemd/system/docker.service.d/pulumi-swarm-disk.conf ] || found+=' until the next boot'
fi
show_setting dockerDisk "$found" "$(readlink -f "$DOCKER_DISK") $DOCKER_DISK_FILESYSTEM"
