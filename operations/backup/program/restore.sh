# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Restores and verifies backups. The commands take RESTORE SNAPSHOT SOURCE NAME: the id of the restore, the snapshot, the
# path of the files in it, and the volume or folder. Each records its steps, so that it goes on when it is run again.

# begin_restore RESTORE SNAPSHOT: sets `record`, the prefix of the files that record the steps, and `key`, for folder names.
begin_restore() {
  record=$state/restored/$1-$2 key=${1//[^A-Za-z0-9]/}-${2:0:8}
  # The process of an interrupted command may still be at work.
  mkdir -p "$state/restored" && exec 9>"$record.lock" && flock 9 || exit
}

# note_step FILE FOLDER: records a finished step once the folder's files are on the disk. Otherwise a power cut could leave
# the record with empty files.
note_step() { { sync --file-system "$2" && : >"$1" && sync "$1"; } || stop 'its files could not be written to the disk'; }

# remember NAME VALUE: prints the value of the first try.
remember() { { [ -s "$record.$1" ] || { echo "$2" >"$record.$1" && sync "$record.$1"; }; } && cat "$record.$1"; }

# require_room BYTES FOLDER
require_room() {
  local free
  free=$(df --output=avail --block-size=1 "$2" | tail -n 1)
  [[ $1/$free =~ ^[0-9]+/\ *[0-9]+$ ]] || stop "it is unknown whether $2 has enough room" 'check that df and du work there'
  [ "$1" -lt "$free" ] || stop "$(($1 / 1000000)) MB are needed, but $2 has only $((free / 1000000)) MB free" 'make room there'
}

# has_ample_room DESCRIPTION FOLDER: true if a snapshot fits twice by its tag, which was counted before its files were read.
# For the exact size, restic has to read the list of all files.
has_ample_room() {
  local size
  size=$(grep -oP '"size:\K\d+' <<<"$1") && (require_room "$((size * 2))" "$2") 2>/dev/null
}

# download SNAPSHOT SOURCE STAGE: reads a snapshot into a new folder, and compares the files with the repository.
download() {
  local description size taken holes=()
  description=$(first_answer snapshots --json "$1") || exit
  rm -rf "$3" && mkdir -p "$3" || exit
  # restic has --sparse since 0.15. Other backups don't get it, as a database may have written zeros to reserve room.
  if taken=$(grep -oP '"sparse:\K\d+' <<<"$description") && [[ $(restic restore --help) == *--sparse* ]]; then
    holes=(--sparse)
    require_room "$taken" "$3"
  elif ! has_ample_room "$description" "$3"; then
    size=$(reconnecting restic stats --no-lock --json --mode restore-size "$1" | field total_size) ||
      stop 'the backup could not be read'
    require_room "$size" "$3"
  fi
  reconnecting restic restore "$1" --no-lock --quiet --verify "${holes[@]}" --target "$3" >/dev/null ||
    stop 'the backup could not be read'
  if [ -L "$3$2" ] || [ ! -d "$3$2" ]; then
    stop "the backup has no files of $2, at most a link to them" 'to restore the rest, take it out of backup.folders, or set it to false under backup.volumes'
  fi
}

# fetch_into SNAPSHOT SOURCE STAGE PREFIX: downloads a snapshot, unless this restore has done so. Also frees the space that an
# abandoned restore of it has taken, in a folder whose path has a key after PREFIX. A key begins with a year.
fetch_into() {
  [ -d "$3" ] || rm -rf "$record.fetched" "$4"2???????T?????????Z-"${1:0:8}"
  [ -e "$record.fetched" ] || { download "${@:1:3}" && note_step "$record.fetched" "$3"; }
}

# has_files FOLDER: also true if it can't be listed, as files that may be there must not be replaced without a copy.
has_files() { [ -e "$1" ] && [ -n "$(ls -A --ignore=lost+found --ignore=.restore "$1" 2>/dev/null || echo unknown)" ]; }

# copy_mode FROM TO
copy_mode() { chown --reference="$1" "$2" && chmod --reference="$1" "$2"; }

# make_parents PATH STAGE: creates the missing parents of a path, with the owners and modes that they have in the backup.
make_parents() {
  local parent=${1%/*}
  [ ! -d "$parent/" ] || return 0
  make_parents "$parent" "$2" && install --directory --mode 755 "$parent.restore" &&
    { [ ! -d "$2$parent" ] || copy_mode "$2$parent" "$parent.restore"; } && mv -T "$parent.restore" "$parent"
}

# swap_folder FROM TARGET: replaces a folder by another one of the same disk. The old one is kept beside it.
swap_folder() {
  local kept
  [ -d "$1" ] || return 0
  if [ -n "$(ls -A "$2" 2>/dev/null)" ]; then
    kept=$(remember kept "$2.before-restore-$(date +%Y%m%d-%H%M%S)") || return
    # A container may have filled the folder again since an interruption.
    [ ! -e "$kept" ] || kept=$(mktemp --directory "$kept.XXXX")
    mv -T "$2" "$kept" || return
  fi
  mv -T "$1" "$2"
}

# move_entries FROM TARGET: for a target that can't be renamed.
move_entries() {
  [ -d "$1" ] || return 0
  find "$1" -mindepth 1 -maxdepth 1 ! -name lost+found -exec mv --target-directory="$2" {} + && copy_mode "$1" "$2"
}

# swap_contents FROM TARGET KEPT: replaces the contents of a folder on another file system. Deletes nothing until the old
# files are in KEPT and the new ones on that file system. KEPT is outside, as a service would read or publish the old files.
swap_contents() {
  if [ ! -e "$record.copied" ]; then
    rm -rf "$2/.restore" "$3"
    if has_files "$2"; then
      require_room "$(du --summarize --block-size=1 "$2" | cut -f 1)" "${3%/*}/"
      cp -aT "$2" "$3" && sync --file-system "$3" && remember kept "$3" >/dev/null || return
    fi
    cp -aT "$1" "$2/.restore" || { rm -rf "$2/.restore"; return 1; }
    note_step "$record.copied" "$2"
  fi
  if [ ! -e "$record.emptied" ]; then
    find "$2" -mindepth 1 -maxdepth 1 ! -name .restore ! -name lost+found -exec rm -rf {} + || return
    note_step "$record.emptied" "$2"
  fi
  move_entries "$2/.restore" "$2" && rm -rf "$2/.restore"
}

# end_restore STAGE: prints where the replaced files are, if there were any.
end_restore() { rm -rf "$1" && { [ ! -e "$record.kept" ] || cat "$record.kept"; }; }

# require_no_swarm: for the restore of a whole environment.
require_no_swarm() {
  [ -e "$state/restored/$1-$2" ] || [ "$(docker info --format '{{.Swarm.LocalNodeState}}' 2>/dev/null)" != active ] ||
    stop 'this machine is in a swarm, whose containers may use the files' \
      "take it out first: log in to $MACHINE, and run there: docker swarm leave --force"
}

# has_survived: prints `yes` if a network share, or a disk that is mounted at the folder, still has files. Such storage
# outlives its machines, so its files are newer than their backup.
has_survived() {
  local folder mounted=/run/swarm-backup/$4
  begin_restore "$1" "$2"
  # An interrupted restore may have put them there.
  [ ! -e "$record.fetched" ] && [ ! -e "$record.stage" ] || return 0
  if is_folder "$4"; then
    folder=$(decoded "$4")
  else
    has_volume "$4" || reconnecting restic dump --no-lock "$2" "$state/definitions/$4" | create_volume ||
      stop 'the volume could not be created'
    case $(volume_kind "$4") in
      mount) mount_volume "$4" "$mounted" && folder=$mounted ;;
      bind) folder=$(volume_folder "$4") ;;
      *) return 0 ;;
    esac || exit
  fi
  if is_shared "$folder" || mountpoint --quiet "$folder"; then
    find -H "$folder" -name '.restore*' -prune -o ! -type d -printf yes -quit
  fi
  [ "$folder" != "$mounted" ] || { umount "$mounted" && rmdir "$mounted"; }
}

# fetch_folder: sets `target`, where the files go, and `stage`, where they are downloaded to.
fetch_folder() {
  local path disk
  path=$(decoded "$4") target=$3
  begin_restore "$1" "$2"
  # SOURCE differs from NAME if that was a link. A link or folder that this machine has decides where the files go.
  if [ -e "$path" ] || [ -L "$path" ]; then target=$path; fi
  target=$(remember target "$(readlink --canonicalize-missing "$target")") || exit
  [[ $REPOSITORY_FOLDER != "$target"/* ]] || stop 'the repository of the backups is inside it' 'move the repository, or restore single files'
  # On the same disk, so that moving the files takes no time.
  disk=${target%/*}
  until [ -d "$disk/" ]; do disk=${disk%/*}; done
  stage=$disk/.restore-$key
  if mountpoint --quiet "$target" && ! has_files "$target"; then stage=$target/.restore; fi
  stage=$(remember stage "$stage") || exit
  [ -e "$record" ] || fetch_into "$2" "$3" "$stage" "$disk/.restore-"
}

place_folder() {
  local path stage target
  path=$(decoded "$4")
  fetch_folder "$@" || exit
  if [ ! -e "$record" ]; then
    require_unused "$4"
    if [ "$stage" = "$target/.restore" ]; then
      move_entries "$stage$3" "$target"
    elif mountpoint --quiet "$target"; then
      swap_contents "$stage$3" "$target" "$target.before-restore-$key"
    else
      make_parents "$target" "$stage" && swap_folder "$stage$3" "$target"
    fi || stop 'its files could not be moved into place'
    [ -e "$path" ] || { make_parents "$path" "$stage" && ln -s "$target" "$path"; } || exit
    note_step "$record" "$target"
  fi
  end_restore "$stage"
}

require_unused() {
  local users
  users=$(list_containers "$1" --format '{{.Names}}' | xargs) || exit
  [ -z "$users" ] || stop "it is in use by $users" "run on $MACHINE: docker stop $users"
}

# volume_stage: prints a folder on the disk of Docker's volumes, so that moving the files takes no time.
volume_stage() { docker info --format "{{.DockerRootDir}}/restore/$key"; }

fetch_volume() {
  local stage
  begin_restore "$1" "$2"
  stage=$(volume_stage) || exit
  [ ! -e "$record" ] || return 0
  fetch_into "$2" "$3" "$stage" "${stage%/*}/"
}

place_volume() {
  local name=$4 stage target mounted=/run/swarm-backup/$4
  fetch_volume "$@" && stage=$(volume_stage) || exit
  if [ ! -e "$record" ]; then
    require_unused "$name"
    has_volume "$name" || recreate_volume "$name" "$stage$state/definitions/$name" || stop 'the volume could not be created'
    case $(volume_kind "$name") in
      plugin)
        stop "only a container can mount a volume of the driver $(docker volume inspect "$name" --format '{{.Driver}}')" \
          "copy $stage$3 into it with a container; to restore the rest, set $name: false under backup.volumes"
        ;;
      mount) mount_volume "$name" "$mounted" && target=$mounted ;;
      *) target=$(volume_folder "$name") && make_parents "$target" "$stage" && mkdir -p "$target" ;;
    esac || exit
    (swap_volume "$stage$3" "$target" "${stage%/*}/$name.before-restore-$key" && note_lineage "$target" &&
      note_step "$record" "$target")
    [ "$target" != "$mounted" ] || { umount "$mounted" && rmdir "$mounted"; }
    [ -e "$record" ] || stop 'its files could not be moved into place'
  fi
  end_restore "$stage"
}

# swap_volume FROM TARGET KEPT
swap_volume() {
  if [ "$(findmnt --output TARGET --target "${1%/*}")" = "$(findmnt --output TARGET --target "$2")" ]; then
    swap_folder "$1" "$2"
  else
    swap_contents "$@"
  fi
}

# verify: restores a snapshot into a temporary folder, compares the files with the repository, and prints their size.
verify() {
  trap 'rm -rf "$state/verify" "$scratch"' EXIT
  download "$2" "$3" "$state/verify"
  [ -n "$(find "$state/verify$3" -type f -print -quit)" ] || { echo 'no files' && return; }
  du --summarize --human-readable "$state/verify$3" | cut -f 1
}
