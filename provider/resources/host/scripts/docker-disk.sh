# shellcheck shell=bash
# Puts Docker's data on a separate disk: creates the volume group pulumi_swarm with the volume docker, and mounts it at
# Docker's data folder. A folder on it becomes the data folder of containerd, which contains the images since Docker 29
# (Docker documentation, "containerd image store"). DOCKER_DISK: the device. DOCKER_DISK_FILESYSTEM: ext4 or xfs.
# DOCKER_DISK_MOUNT: Docker's data folder. The disk has to be empty.
begin 'set up the disk for Docker'
volume=/dev/pulumi_swarm/docker
containerd=/var/lib/containerd
disk=$(readlink -f "$DOCKER_DISK")
# Otherwise, each command of LVM warns of a file that sshd leaves open, and these warnings hide the cause of a failure.
export LVM_SUPPRESS_FD_WARNINGS=1

# first_data DISK: prints the first position with data among 64 samples of 1 MiB, evenly spread over the disk.
first_data() {
  local size mib=1048576 sample at
  size=$(blockdev --getsize64 "$1") || return
  for ((sample = 0; sample < 64; sample++)); do
    at=$(((size - mib) * sample / 63))
    cmp --quiet --bytes=$mib --ignore-initial="$at:0" "$1" /dev/zero || { echo "$at" && return; }
  done
}

# found_on DISK: prints the contents of a disk; nothing for an empty one. Fails if one of its probes does.
found_on() {
  local data
  lsblk --noheadings --list --output NAME,TYPE,FSTYPE,MOUNTPOINT "$1" | sed 1d | sed 's/^/holds /; s/  */ /g; s/ $//' &&
    lsblk --noheadings --nodeps --output MOUNTPOINT "$1" | sed -n 's/^ *\(.\+\)/mounted at \1/p' &&
    find "/sys/class/block/${1##*/}/holders" -mindepth 1 -printf 'used by %f\n' &&
    wipefs --noheadings --output TYPE,OFFSET "$1" | sed 's/  */ at /; s/^/signature of /' &&
    data=$(first_data "$1") || return
  [ -z "$data" ] || printf 'data in the MiB from byte %s on\n' "$data"
}

disks() {
  lsblk --noheadings --nodeps --paths --output NAME,SIZE,TYPE | awk '$3 == "disk" { print $1 " (" $2 ")" }' | paste -sd ,
}

is_empty() { [ ! -e "$1" ] || [ -z "$(ls -A "$1" || echo unknown)" ]; }

# check_folder_empty FOLDER: fails if the mount would hide existing data of Docker.
check_folder_empty() {
  is_empty "$1" ||
    stop "Docker has data in $1 already" "stop Docker (systemctl stop docker.socket docker containerd), move $1 away, run \
this again, then copy the data back; or remove dockerDisk from the environment file"
}

make_volume() {
  local found
  [ -b "$disk" ] || stop "there is no disk $DOCKER_DISK" "choose one of: $(disks)"
  found=$(found_on "$disk" | sort -u | paste -sd ';' | sed 's/;/; /g') ||
    stop "it is unknown whether $DOCKER_DISK is empty" 'check that lsblk, wipefs and blockdev can read it'
  [ -z "$found" ] || stop "$DOCKER_DISK is not empty: $found" "if nothing on it is needed, empty it by hand: wipefs --all $DOCKER_DISK \
&& blkdiscard --zeroout $DOCKER_DISK; else choose another disk"
  check_folder_empty "$DOCKER_DISK_MOUNT"
  check_folder_empty "$containerd"
  # vgcreate also creates the physical volume: a separate one, left by an interrupted run, would look like foreign data.
  vgcreate --quiet --quiet pulumi_swarm "$disk"
}

# Uses the whole disk, which may have grown. An interrupted run may have created only the volume group.
fill_disk() {
  local before
  pvresize --quiet --quiet "$disk"
  [ -e "$volume" ] || lvcreate --quiet --quiet --yes --wipesignatures y --name docker --extents 100%FREE pulumi_swarm
  [ "$(vgs --noheadings --options vg_free_count pulumi_swarm | tr -d ' ')" = 0 ] ||
    lvextend --quiet --quiet --extents +100%FREE "$volume"
  # Status 2 means that there is none.
  before=$(blkid --output value --match-tag TYPE "$volume" || [ $? = 2 ]) ||
    stop "it is unknown whether $volume has a file system" "check that this works: blkid $volume"
  case $before in
    '') "mkfs.$DOCKER_DISK_FILESYSTEM" -q "$volume" ;;
    "$DOCKER_DISK_FILESYSTEM") ;;
    *) stop "$volume has a file system $before, not $DOCKER_DISK_FILESYSTEM" "set hosts.dockerDisk.filesystem to $before" ;;
  esac
}

group_disks=$(vgs --noheadings --options pv_name pulumi_swarm 2>/dev/null | xargs -r readlink -f || true)
case $group_disks in
  '') make_volume ;;
  "$disk") ;;
  *) stop "Docker's storage is on $(paste -sd ' ' <<<"$group_disks"), not on $DOCKER_DISK" \
    'set dockerDisk to that disk, preferably by its path in /dev/disk/by-id; data has to be moved to another disk by hand' ;;
esac
vgchange --quiet --quiet --activate y pulumi_swarm
fill_disk

# mount_for SERVICE WHAT WHERE TYPE OPTIONS: mounts now, and at each boot before the service. The service does not start
# without the mount, as Docker would be in no swarm without its data.
mount_for() {
  local unit drop_in=/etc/systemd/system/$1.service.d
  unit=$(systemd-escape --path --suffix=mount "$3")
  unit_text() {
    printf '%s\n' '[Unit]' 'Description=Docker storage on a disk of its own' 'Before=docker.service containerd.service' \
      '[Mount]' "What=$2" "Where=$3" "Type=$4" "Options=$5" '[Install]' 'WantedBy=multi-user.target'
  }
  if ! cmp -s <(unit_text "$@") "/etc/systemd/system/$unit" || ! systemctl --quiet is-enabled "$unit"; then
    mkdir -p "$drop_in"
    printf '%s\n' '[Unit]' "RequiresMountsFor=$3" | install_file "$drop_in/pulumi-swarm-disk.conf"
    unit_text "$@" | install_file "/etc/systemd/system/$unit"
    # This also makes systemd reload its units, which takes seconds on a slow machine.
    systemctl enable --quiet "$unit"
  fi
  mountpoint -q "$3" || check_folder_empty "$3"
  mkdir -p "$3"
  systemctl start "$unit"
}

mount_for docker "$volume" "$DOCKER_DISK_MOUNT" "$DOCKER_DISK_FILESYSTEM" defaults
mounted=$(findmnt --noheadings --output SOURCE "$DOCKER_DISK_MOUNT" | tail -n 1)
[ "$(readlink -f "$mounted")" = "$(readlink -f "$volume")" ] ||
  stop "something else is mounted at $DOCKER_DISK_MOUNT" 'unmount it; or remove dockerDisk from the environment file'
# If Docker has already used the disk, containerd's data stays where it is.
if mountpoint -q "$containerd" || is_empty "$containerd"; then
  [ -d "$DOCKER_DISK_MOUNT/containerd-root" ] || mkdir -m 711 "$DOCKER_DISK_MOUNT/containerd-root"
  mount_for containerd "$DOCKER_DISK_MOUNT/containerd-root" "$containerd" none bind
fi
case $DOCKER_DISK_FILESYSTEM in
  ext4)
    answer=$(resize2fs "$volume" 2>&1) ||
      stop "its file system can't be enlarged: $(paste -sd ' ' <<<"$answer")" "check that this works: resize2fs $volume"
    ;;
  xfs) xfs_growfs "$DOCKER_DISK_MOUNT" >/dev/null ;;
esac
