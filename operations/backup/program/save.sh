# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Saves one volume, one folder, or the state of the swarm. Each prints what it has saved.

# Where save_unmounted mounts volumes.
SHARES=/run/swarm-backup-shares
SWARM_ARCHIVE=swarm.tar.gz.enc

# save_volume NAME [FOLDER]: also for a folder that pins a service. FOLDER is where this program has mounted the volume.
save_volume() {
  local folder=${2:-$(volume_folder "$1")} options index hooks
  if is_folder "$1"; then require_folder "$folder"; else [ -d "$folder" ] || stop 'its files are not mounted'; fi
  require_storage "$folder"
  read_options "$1"
  hooks=("$1" "${options[@]:0:2}")
  # The commands under backup.folders run on the machine, also if the folder pins a service.
  for ((index = 0; index < ${#FOLDERS[@]}; index += 3)); do
    if [ "${FOLDERS[index]}" = "$1" ] && [ -n "${FOLDERS[index + 1]}${FOLDERS[index + 2]}" ]; then hooks=('' "${FOLDERS[@]:index+1:2}"); fi
  done
  with_hooks "${hooks[@]}" read_volume "$1" "$folder" "${options[2]}"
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
  local definitions=() lineage usage size
  if ! is_folder "$1"; then
    definitions=("$state/definitions/$1")
    mkdir -p "$state/definitions" && volume_definition "$1" >"$state/definitions/$1" || return
  fi
  lineage=$(lineage_tags "$1" "$2") || return
  trap 'rm -rf "$LISTS"' EXIT
  read_until_consistent "$1" "$2" "$3" "$lineage" "${definitions[@]}" && confirm_snapshot || return
  size=$(saved_size ${#definitions[@]})
  [[ $lineage == *,recreated* ]] || note_lineage "$2" || return
  if [[ $usage == *,live:* ]]; then
    rm -f "$state/saved-unused/$1"
  else
    size+=', not in use'
    is_folder "$1" || { mkdir -p "$state/saved-unused" && : >"$state/saved-unused/$1"; }
  fi
  # A volume of a stack may well be empty, and is listed only for its options. Any other is listed for its data.
  if [ "$size" = 'no files' ] && is_listed "$1" && ! is_noted save "$1" '*'; then
    warn 'it is in use, but has no files' 'check that it is mounted where its service keeps its data'
  fi
  echo "$size"
}

# save_folder PATH BEFORE AFTER: saves a folder under backup.folders as it is. The node's own programs may write to it.
save_folder() { with_hooks '' "$2" "$3" read_folder "$1"; }

# read_folder PATH
read_folder() {
  local folder
  # Of a link, restic would store only the link.
  folder=$(readlink --canonicalize-missing "$1")
  require_folder "$folder"
  require_storage "$folder"
  when_unlocked snapshot '' "$UNCONFIRMED,folder:$1$(size_tags "$folder")$(image_tags "$1")" "$folder" &&
    confirm_snapshot && saved_size
}

require_folder() {
  [ -d "$1/." ] || stop 'there is no such folder'
  ! findmnt --fstab --mountpoint "$1" >/dev/null 2>&1 || mountpoint --quiet "$1" || stop 'it is in /etc/fstab, but not mounted'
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
    when_unlocked snapshot '' "$ENVIRONMENT,swarm$(size_tags "$copy")" "$copy" && saved_size || status=1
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
