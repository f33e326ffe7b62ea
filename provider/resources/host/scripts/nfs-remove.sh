# shellcheck shell=bash
# Removes old exports and mounts that are not in NFS_EXPORTS and NFS_MOUNTS. Our systemd units are recognised by their
# first line.
begin 'remove old shared folders'

# users_of WHERE: prints the programs that use a mount.
users_of() {
  local process
  # Processes may end during the search.
  { find /proc/[0-9]*/{cwd,root,exe,fd} \( -lname "$1" -o -lname "$1/*" \) 2>/dev/null || true; } | cut -d/ -f3 | sort -un |
    while read -r process; do printf '%s (%s)\n' "$(cat "/proc/$process/comm")" "$process"; done | head -n 5 | paste -sd ,
}

# unmount UNIT WHERE: fails if the folder is still in use, as a new mount would then cover the old one.
unmount() {
  systemctl stop "$1.automount" "$1.mount" 2>/dev/null || true
  ! is_mounted "$2" || stop "$2 can't be unmounted: it is in use by $(users_of "$2")" \
    'stop these programs, then run this again'
}

# remove_mount UNIT WHERE
remove_mount() {
  unmount "$1" "$2"
  systemctl disable --quiet "$1.automount" "$1.mount" 2>/dev/null || true
  rm -f "$units/$1.mount" "$units/$1.automount"
}

while read -r path; do
  where=$(sed -n 's/^Where=//p' "$path")
  ! grep -q "^[^ ]* $where " <<<"$NFS_MOUNTS" || continue
  remove_mount "$(basename "$path" .mount)" "$where"
done < <(grep -lxF "$nfs_mark" "$units"/*.mount 2>/dev/null || true)

if [ -z "$NFS_EXPORTS" ] && [ -e "$nfs_exports" ]; then
  rm "$nfs_exports"
  exportfs -ra
fi
