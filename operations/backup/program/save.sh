# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Saves one volume, one folder, the state of the swarm or the project. Each prints what it has saved.

# Where save_unmounted mounts volumes.
SHARES=/run/swarm-backup-shares
SWARM_ARCHIVE=swarm.tar.gz.enc

# snapshot VOLUME TAGS PATH...: one try to store paths. Pauses the containers of VOLUME, unless that is empty.
snapshot() {
  local backup=(restic backup) status=0
  [ -z "$1" ] || backup=(backup_in_pause "$1")
  "${backup[@]}" --json --quiet --host "$MACHINE" --tag "$ENVIRONMENT,$2,format:$FORMAT" -- "${@:3}" \
    >"$scratch/summary" 2>"$scratch/errors" || status=$?
  sed -E 's/^\{.*"item":"(.*)"\}$/\1 could not be read/; s/^\{.*"message":"(.*)"\}$/\1/' "$scratch/errors" >&2
  # restic has stored a snapshot without the files that it couldn't read.
  if [ "$status" = 3 ] && [ "$2" != unfinished ]; then field snapshot_id <"$scratch/summary" >>"$state/incomplete"; fi
  return "$status"
}

# reject_incomplete: keeps restores from using incomplete snapshots. Changing their own tags would have to wait until no
# other machine uses the repository; `tidy` does that later.
reject_incomplete() {
  [ -s "$state/incomplete" ] || return 0
  leave_note "$ENVIRONMENT,unfinished$(sed 's/^/,rejects:/' "$state/incomplete" | tr -d '\n')" && rm "$state/incomplete"
}

# save COMMAND...: runs a command that ends with a snapshot, and prints its size.
save() {
  local files
  when_unlocked "$@" || { reject_incomplete; return 1; }
  files=$(field total_files_processed <"$scratch/summary")
  # Without the definition of a volume.
  files=$((files - ${own_files:-0}))
  case $files in
    0) echo 'no files' ;;
    *) field total_bytes_processed <"$scratch/summary" | numfmt --to=si --suffix=B --round=nearest ;;
  esac
}

# save_volume NAME [FOLDER]: FOLDER is where this program has mounted the volume.
save_volume() {
  local folder=${2:-$(volume_folder "$1")} options
  [ -d "$folder" ] || stop 'its files are not mounted'
  require_storage "$folder"
  read_options "$1"
  with_hooks "$1" "${options[@]:0:2}" read_volume "$1" "$folder" "${options[2]}"
}

# save_unmounted NAME: saves a share that no container has mounted, as that of a job or of a stopped service. A disk isn't
# mounted, as another machine may be about to use it.
save_unmounted() {
  local folder=$SHARES/$1 status=0
  [[ $(volume_kind "$1") == mount && $(volume_option "$1" type) =~ ^(nfs|cifs) ]] ||
    stop 'it is not mounted on any node' "start a service that uses it, or set $1: false under backup.volumes"
  mount_volume "$1" "$folder"
  (save_volume "$1" "$folder") || status=$?
  umount "$folder" && rmdir "$folder"
  return "$status"
}

# read_volume NAME FOLDER PAUSE
read_volume() {
  local definition=$state/definitions/$1 unused=$state/saved-unused/$1 own_files=1 tags size take=(snapshot '')
  mkdir -p "${definition%/*}" "${unused%/*}" && volume_definition "$1" >"$definition" || return
  tags=volume:$1$(usage_tags "$1" "$2")$(size_tags "$2")$(image_tags "$1")
  tags+=$(lineage_tags "$1" "$2") || return
  if [ "$3" = yes ] && [ -n "$(containers_of "$1")" ] && [ -n "$(find "$2" -type f -print -quit)" ]; then
    take=(paused_snapshot "$1" "$(fingerprint "$2")")
  fi
  size=$(save "${take[@]}" "$tags" "$2" "$definition") || return
  if [[ $2 != "$SHARES"/* ]] && ! is_mounted "$1"; then
    field snapshot_id <"$scratch/summary" >>"$state/incomplete" && reject_incomplete
    stop 'it was unmounted during the backup'
  fi
  [[ $tags == *,recreated* ]] || note_lineage "$2" || return
  if [[ $tags == *,live:* ]]; then rm -f "$unused"; else : >"$unused" && size+=', not in use'; fi
  # A volume of a stack may well be empty, and is listed only for its options. Any other is listed for its data.
  if [ "$size" = 'no files' ] && is_listed "$1" && ! is_noted save "$1" '*'; then
    warn 'it is in use, but has no files' 'check that it is mounted where its service keeps its data'
  fi
  echo "$size"
}

# save_folder PATH BEFORE AFTER
save_folder() { with_hooks '' "$2" "$3" read_folder "$1"; }

# read_folder PATH
read_folder() {
  local folder
  # Of a link, restic would store only the link.
  folder=$(readlink --canonicalize-missing "$1")
  [ -d "$folder/." ] || stop 'there is no such folder'
  ! findmnt --fstab --mountpoint "$folder" >/dev/null 2>&1 || mountpoint --quiet "$folder" ||
    stop 'it is in /etc/fstab, but not mounted'
  require_storage "$folder"
  save snapshot '' "folder:$1$(size_tags "$folder")$(image_tags "$1")" "$folder"
}

# save_swarm: stores the state of the swarm, with its keys. The engine stands still for the moment in which its files are
# copied: a manager that loses power leaves the same files behind, and its containers notice nothing.
save_swarm() {
  local root copy=$state/swarm engine status=0
  [ -n "$MANAGERS_KEY" ] || stop 'this machine is no manager in the environment file, so it lacks their key'
  root=$(docker info --format '{{.DockerRootDir}}')
  require_storage "$root/swarm"
  engine=$(systemctl show --property=MainPID --value docker)
  rm -rf "$copy"
  mkdir -p "$copy"
  # Goes on even if this process is killed.
  (sleep 10 && kill -CONT "$engine") >/dev/null 2>&1 &
  kill -STOP "$engine" && cp -a "$root/swarm" "$copy/" || status=1
  kill -CONT "$engine"
  [ "$status" = 0 ] && tar --create --gzip --remove-files --directory "$copy" swarm | for_managers >"$copy/$SWARM_ARCHIVE" &&
    save snapshot '' "swarm$(size_tags "$copy")" "$copy" || status=1
  rm -rf "$copy"
  return "$status"
}

# swarm_state [SNAPSHOT]: prints a saved state of the swarm as a compressed archive; by default, the newest one.
swarm_state() {
  [ -n "$MANAGERS_KEY" ] || stop 'only managers can read the state of the swarm' 'run this on a manager'
  restic dump --no-lock --tag "$ENVIRONMENT,swarm" "${1:-latest}" "$state/swarm/$SWARM_ARCHIVE" | for_managers -d
}

# for_managers [-d]: encrypts standard input, or decrypts it. With the swarm's state, a worker could become a manager.
for_managers() { KEY=$MANAGERS_KEY openssl enc "$@" -aes-256-cbc -pbkdf2 -pass env:KEY; }

# store: stores the archive on standard input, which has the project with the state of its environments.
store() {
  local archive=$state/project.tar status=0
  cat >"$archive"
  # Standard input also ends when the sender is interrupted. Half an archive must not become the newest backup.
  (gzip --test <"$archive" && open_repository && require_storage "$archive" &&
    MACHINE=$ENVIRONMENT save snapshot '' "project$(size_tags "$archive")" "$archive") || status=$?
  rm "$archive"
  return "$status"
}
