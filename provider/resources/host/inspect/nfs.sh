# shellcheck shell=bash
# clients_of FOLDER: prints the clients of a folder, from lines of exports(5).
clients_of() { awk -v folder="$1" '$1 == folder { $1 = ""; print }'; }

# is_exported FOLDER: succeeds if the folder is currently exported.
is_exported() { [ -n "$(clients_of "$1" <<<"$(contents /var/lib/nfs/etab)")" ]; }

[[ -z $NFS_EXPORTS && ! -e $nfs_exports ]] || while read -r folder; do
  [ -n "$folder" ] || continue
  found=$(digest 'exported to' "$(clients_of "$folder" <<<"$(contents "$nfs_exports")")")
  [ -z "$found" ] || is_exported "$folder" || found+=' from the next boot on'
  show_setting "nfs.exports.$folder" "$found" "$(digest 'exported to' "$(clients_of "$folder" <<<"$NFS_EXPORTS")")"
done < <({ cat <<<"$NFS_EXPORTS" && contents "$nfs_exports"; } | cut -d ' ' -f 1 | sort -u)

# our_mounts: prints our systemd units in the format of NFS_MOUNTS, with deviations at the end of the line.
our_mounts() {
  local unit what where type options off
  grep -lxF "$nfs_mark" "$units"/*.mount 2>/dev/null | while read -r unit; do
    IFS=$'\t' read -r what where type options < <(sed -n 's/^\(What\|Where\|Type\|Options\)=//p' "$unit" | paste -s) || true
    off=''
    is_mounted "$where" || off=' (not mounted)'
    compgen -G "$units/multi-user.target.wants/$(basename "$unit" .mount).*mount" >/dev/null || off+=' until the next boot'
    printf '%s\n' "$what $where $type $options$off"
  done
}

# mount_at FOLDER: prints the other fields for a folder, from lines of NFS_MOUNTS.
mount_at() { awk -v folder="$1" '$2 == folder { $2 = ""; $0 = $0; $1 = $1; print }'; }

mounts=''
! compgen -G "$units/*.mount" >/dev/null || mounts=$(our_mounts || true)
[ -z "$mounts$NFS_MOUNTS" ] || while read -r where; do
  [ -z "$where" ] || show_setting "nfs.mounts.$where" "$(mount_at "$where" <<<"$mounts")" "$(mount_at "$where" <<<"$NFS_MOUNTS")"
done < <(printf '%s\n' "$mounts" "$NFS_MOUNTS" | cut -d ' ' -f 2 | sort -u)

# If a server can't be reached, its folders count as existing.
while read -r folder; do
  [ -n "$folder" ] || continue
  status=0
  timeout -s KILL 5 test -d "$folder" || status=$?
  [ "$status" != 1 ] || show_setting "nfs.folders.$folder" '' 'there'
done <<<"${NFS_FOLDERS-}"
