# shellcheck shell=bash
# Exports and mounts folders over NFS, with systemd units. Runs after nfs-remove.sh. NFS_EXPORTS: lines of exports(5),
# each with the folder first. NFS_MOUNTS: lines of "what where type options". NFS_FOLDERS: subfolders to create in the
# mounted folders. NFS_PATIENCE: seconds to wait for a server.
begin 'export folders over NFS'
if [ -n "$NFS_EXPORTS" ]; then
  modprobe --quiet nfsd || grep -qw nfsd /proc/filesystems ||
    stop "the kernel $(uname -r) has no NFS server" 'export from another machine: hosts.nfs.server'
  while read -r exported clients; do
    case $clients in
      *[\(,]mountpoint[,\)]* | *[\(,]mp[,\)]*)
        mountpoint -q "$exported" || stop "nothing is mounted at $exported, but its export has the option mountpoint" \
          'mount its disk there, preferably in /etc/fstab, or remove the option from hosts.nfs.exports'
        ;;
    esac
    mkdir -p "$exported"
  done <<<"$NFS_EXPORTS"
  mkdir -p "${nfs_exports%/*}"
  install_file "$nfs_exports" <<<"$NFS_EXPORTS"
  systemctl enable --quiet --now nfs-server
  exportfs -ra
fi

begin 'mount folders'

# mount_unit WHAT WHERE TYPE OPTIONS: Docker starts after the mount and stops before it, as containers would otherwise
# write to the folder below it.
mount_unit() {
  printf '%s\n' "$nfs_mark" '[Unit]' 'Before=docker.service' \
    '[Mount]' "What=$1" "Where=$2" "Type=$3" "Options=$4" 'TimeoutSec=60' \
    '[Install]' 'WantedBy=multi-user.target'
}

# automount_unit WHERE: mounts the folder on first access, so that machines can boot in any order, and also while the
# server can't be reached.
automount_unit() {
  printf '%s\n' "$nfs_mark" '[Unit]' 'Before=docker.service remote-fs.target' '[Automount]' "Where=$1" \
    '[Install]' 'WantedBy=multi-user.target'
}

# wait_for SERVER: a name or an address; IPv6 addresses in brackets.
wait_for() {
  local server=${1#[} deadline=$((SECONDS + NFS_PATIENCE))
  # shellcheck disable=SC2016 # the inner shell expands it
  until timeout 15 bash -c 'exec 3<>"/dev/tcp/$0/2049"' "${server%]}" 2>/dev/null; do
    [ "$SECONDS" -lt "$deadline" ] || stop "nothing answers at port 2049 (NFS) of $1" \
      'start its NFS server, open the port to this machine, or correct hosts.nfs'
    sleep 2
  done
}

# The SSH keys of the user who runs this script through SSH. Accessed as that user, as a server may deny access to root.
login=${SUDO_USER:-root}
login_keys=$(getent passwd "$login" | cut -d: -f6)/.ssh/authorized_keys
has_login_keys() { setpriv --reuid "$(id -u "$login")" --regid "$(id -g "$login")" --init-groups test -e "$login_keys"; }

# mount_now UNIT WHAT WHERE TYPE: mounts immediately, so that errors appear now and not when a container needs the
# folder. Reverts a mount that would lock out the next login.
mount_now() {
  local server=${2%%:/*} had_keys='' output
  [ "$4" != nfs ] || wait_for "$server"
  case $login_keys in "$3"/*) ! has_login_keys || had_keys=yes ;; esac
  [ "$4" != nfs ] || systemctl start "$1.automount"
  if systemctl start "$1.mount"; then
    [ -n "$had_keys" ] && ! has_login_keys || return 0
    remove_mount "$1" "$3"
    stop "$2 at $3 would lock out $login: it has no $login_keys" \
      "copy that file to the same place in $2, readable by $login; or log in as a user whose home is elsewhere"
  fi
  output=$(journalctl -b -u "$1.mount" -n 10 -o cat | grep '^mount' | sort -u | paste -sd ' ')
  stop "$2 can't be mounted at $3: $output" \
    "check the exports of $server and their clients (exportfs -v on that machine), and the options"
}

new_units=()
while read -r what where type options; do
  [ -n "$what" ] || continue
  unit=$(systemd-escape --path "$where")
  kind=automount
  [ "$type" != none ] || kind=mount
  if ! cmp -s "$units/$unit.mount" <(mount_unit "$what" "$where" "$type" "$options") ||
    ! systemctl --quiet is-enabled "$unit.$kind" 2>/dev/null; then
    [ ! -e "$units/$unit.mount" ] || unmount "$unit" "$where"
    ! is_mounted "$where" || stop "something else is mounted at $where" 'unmount it, or choose another target'
    mkdir -p "$where"
    mount_unit "$what" "$where" "$type" "$options" | install_file "$units/$unit.mount"
    rm -f "$units/$unit.automount"
    [ "$kind" = mount ] || automount_unit "$where" | install_file "$units/$unit.automount"
    new_units+=("$unit.$kind")
  fi
done <<<"$NFS_MOUNTS"
# This also makes systemd reload its units, which takes seconds on a slow machine.
[ ${#new_units[@]} -eq 0 ] || systemctl enable --quiet "${new_units[@]}"
while read -r what where type _; do
  [ -n "$what" ] || continue
  mount_now "$(systemd-escape --path "$where")" "$what" "$where" "$type"
done <<<"$NFS_MOUNTS"

begin 'create folders in the mounted folders'
while read -r folder; do
  [ -z "$folder" ] || output=$(mkdir -p "$folder" 2>&1) || stop "$output" \
    'allow root of this machine to write there (no_root_squash, exports(5)), or create the folder on the server by hand'
done <<<"$NFS_FOLDERS"
