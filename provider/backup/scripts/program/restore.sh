# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Restores and verifies backups.

# has_room SNAPSHOT FOLDER
has_room() {
  local size free
  size=$(repository stats --json --mode restore-size "$1" | grep -o '"total_size":[0-9]*' | cut -d : -f 2) || return
  free=$(df --output=avail --block-size=1 "$2" | tail -n 1)
  [ "${size:-0}" -lt "$free" ] ||
    stop "the backup needs $((size / 1000000)) MB, but $2 has only $((free / 1000000)) MB free"
}

# place_folder RESTORE SNAPSHOT SOURCE TARGET: replaces a folder by the one in a snapshot. What the folder contained is kept
# beside it. RESTORE identifies the restore: when it is continued, a folder that is in place is left alone.
place_folder() {
  local snapshot=$2 source=$3 target=$4 stage=$4.restore record=$state/restored/$1-$2 is_mounted=''
  if [ -e "$record" ]; then echo 'was restored before' && return; fi
  [ "$(docker info --format '{{.Swarm.LocalNodeState}}' 2>/dev/null)" != active ] ||
    stop 'this machine is in a swarm, whose containers may use the files: take it out first (docker swarm leave --force)'
  mkdir -p "$target" "$state/restored"
  # On the same disk, so that moving the files takes no time.
  ! mountpoint --quiet "$target" || is_mounted=yes stage=$target/.restore
  if [ ! -e "$record.read" ]; then
    rm -rf "$stage"
    [ -z "$is_mounted" ] || [ -z "$(ls -A --ignore=lost+found "$target")" ] ||
      stop "$target is a mounted disk with data: empty it first"
    has_room "$snapshot" "$target"
    repository restore "$snapshot" --quiet --target "$stage" >/dev/null || stop 'the backup could not be read'
    note_step "$record.read" "$target"
  fi
  [ ! -d "$stage$source" ] || move_files "$stage$source" "$target" "$is_mounted" || stop 'its files could not be moved into place'
  rm -rf "$stage"
  note_step "$record" "$target"
  echo 'restored'
}

# note_step FILE FOLDER: records a finished step once the folder's files are on the disk. Otherwise a power cut could leave
# the record with empty files.
note_step() { { sync --file-system "$2" && : >"$1" && sync "$1"; } || stop 'its files could not be written to the disk'; }

# move_files FROM TARGET IS_MOUNTED
move_files() {
  if [ -n "$3" ]; then
    find "$1" -mindepth 1 -maxdepth 1 -exec mv --target-directory="$2" {} +
    return
  fi
  if [ -n "$(ls -A "$2")" ]; then mv "$2" "$2.before-restore-$(date +%Y%m%d-%H%M%S)"; else rmdir "$2"; fi && mv "$1" "$2"
}

# place_volume RESTORE SNAPSHOT SOURCE NAME
place_volume() {
  local folder
  docker volume create "$4" >/dev/null && folder=$(docker volume inspect --format '{{.Mountpoint}}' "$4") || exit
  place_folder "$1" "$2" "$3" "$folder"
}

# verify SNAPSHOT: restores a snapshot into a temporary folder, compares the files with the repository, and prints their size.
verify() {
  local stage=$state/verify
  rm -rf "$stage" && mkdir -p "$stage"
  trap 'rm -rf "$state/verify"' EXIT
  has_room "$1" "$stage"
  repository restore "$1" --quiet --verify --target "$stage" >/dev/null || exit
  du --summarize --human-readable "$stage" | cut -f 1
}
