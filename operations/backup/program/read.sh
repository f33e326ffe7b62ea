# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Reads a volume until it gets a snapshot during which nothing was written. The first reads leave the containers running:
# that is enough for a quiet volume, and leaves only the latest changes of a busy one for its pause.

# read_until_consistent NAME FOLDER PAUSE TAGS PATH...: leaves an unconfirmed snapshot of the folder and the paths. PAUSE is
# `yes`, `no` or `auto` (see read_options). The other functions of this file use its local variables.
read_until_consistent() {
  local name=$1 folder=$2 pause=$3 tags=$4 kind try containers status objection
  kind=$(volume_kind "$name") && rm -rf "$LISTS" && mkdir "$LISTS" || return
  for ((try = 1; try <= MAX_READS; try++)); do
    containers=$(containers_of "$name") || return
    status=0
    read_once "${@:5}" 2>"$scratch/read" || status=$?
    case $status in
      0) objection=$(objection_to_read) || return ;;
      "$PAUSE_BROKEN") objection='a container was stopped in the pause' ;;
      "$PAUSE_EXCEEDED")
        stop "it could not be saved within a pause of $PAUSE_SECONDS s, and without one $objection" \
          'check the storage, raise backup.pauseSeconds, or save a dump with pause: false'
        ;;
      "$FILES_MISSING")
        # A file that was replaced while restic opened it is a change like any other.
        if [ "$pause" = no ] || is_unchanged; then cat "$scratch/read" >&2 && return 1; fi
        objection=$(head -n 1 "$scratch/read")
        ;;
      *) cat "$scratch/read" >&2 && return 1 ;;
    esac
    [ -n "$objection" ] || return 0
    progress "saving the $(item "$name") again: $objection"
    # On a share, this would look like a write to the other machines, which read it at the same time.
    if [ "$pause" != no ] && ! is_shared "$folder"; then read_changes_again; fi
  done
  stop "it was disturbed in each of $MAX_READS reads: $objection" \
    "stop whatever else writes to it, or set $(decoded "$name"): { pause: false } under backup.volumes to save it as it is"
}

# read_once PATH...: takes a snapshot. Except with `pause: false`, it lists the files before and after.
read_once() {
  local status=0
  if [ "$pause" = no ]; then
    snapshot_volume '' "$@"
  elif [ "$try" -gt "$UNPAUSED_READS" ] && [ -n "$containers" ]; then
    snapshot_volume "$containers" "$@"
  else
    # Writes to a mapped page change no ctime, except the first one after the page was written to the disk.
    list_files "$folder" before && sync --file-system "$folder" || return
    snapshot_volume '' "$@" || status=$?
    list_files "$folder" after && return "$status"
  fi
}

# snapshot_volume CONTAINERS PATH...: makes the tags for each read, as a release may have changed the image since the last
# one. Sets the caller's `usage`.
snapshot_volume() {
  usage=$(usage_tags "$name" "$folder")
  when_unlocked snapshot "$1" "$UNCONFIRMED,volume:$name$usage$(size_tags "$folder")$(image_tags "$name")$tags" "$folder" "${@:2}"
}

# objection_to_read: prints why the last snapshot doesn't count; nothing if it does.
objection_to_read() {
  local paths twice
  if ! has_stayed_mounted; then echo 'it was unmounted' && return; fi
  # After a `docker restart` of a task, two servers damage the files of a database, even if both are paused.
  twice=$(tr , '\n' <<<"$usage" | sed -n 's/^live://p' | sort | uniq --repeated | head -n 1)
  if [ "$pause" = yes ] && [ -n "$twice" ]; then echo "two containers of $twice ran on it" && return; fi
  if [ "$pause" = no ] || is_unchanged; then return 0; fi
  if may_gain_and_lose_files; then paths=$(rewritten_paths) || return; else paths=$(changed_paths) || return; fi
  [ -z "$paths" ] || echo "${paths%%$'\n'*} was written to"
}

# may_gain_and_lose_files: true if a snapshot counts although files were added or removed meanwhile, as uploads are. A
# pause would take too long for very many files, and doesn't stop the other machines that write to a share.
may_gain_and_lose_files() {
  [ "$pause" = auto ] || return 1
  if [ "$(wc -l <"$LISTS/after")" -ge "$MANY_FILES" ]; then return 0; fi
  [ "$try" -gt "$UNPAUSED_READS" ] && is_shared "$folder"
}

# has_stayed_mounted: Docker unmounts a share or a disk between two tasks, and restic then finds an empty folder. So one
# of its containers has to have run throughout.
has_stayed_mounted() {
  if [[ $kind == plain || $kind == bind || $folder == "$SHARES"/* ]]; then return 0; fi
  if [ -z "$containers" ]; then is_mounted "$name"; else grep -qxFf <(containers_of "$name") <<<"$containers"; fi
}
