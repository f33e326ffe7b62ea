# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Pauses the containers of a volume while restic reads it, and keeps that pause short.

# Exit status of backup_in_pause, as that of `timeout`.
PAUSE_EXCEEDED=124

# paused_snapshot NAME FINGERPRINT TAGS PATH...: one try to store a volume while its containers are paused.
paused_snapshot() {
  local status=0
  # Leaves only the latest changes for the pause. Files may vanish meanwhile.
  is_unchanged "$1" "$2" || snapshot '' unfinished "${@:4}" || [ $? = 3 ] || return 1
  # If the pause is too short all the same, the next try stores the files beforehand.
  rm -f "$state/fingerprints/$1"
  snapshot "$1" "${@:3}" 2>"$scratch/paused" || status=$?
  unpause || return
  [ "$status" != "$PAUSE_EXCEEDED" ] || stop "it could not be saved within a pause of $PAUSE_SECONDS s" \
    'check the storage, raise backup.pauseSeconds, or save a dump with pause: false'
  cat "$scratch/paused" >&2
  [ "$status" != 0 ] || note_fingerprint "$1" "$2"
  return "$status"
}

# fingerprint FOLDER: prints a checksum of the properties by which restic finds changed files. It only decides how much
# is stored before the pause: restic still looks at every file.
fingerprint() { find "$1" -printf '%i %s %C@ %p\n' 2>/dev/null | cksum; }

# note_fingerprint NAME FINGERPRINT: records the files that the latest snapshot has.
note_fingerprint() {
  mkdir -p "$state/fingerprints" && echo "$(field snapshot_id <"$scratch/summary") $2" >"$state/fingerprints/$1"
}

# is_unchanged NAME FINGERPRINT: true if the repository still has the volume's last snapshot, and no file has changed since.
is_unchanged() {
  local id noted
  [ -e "$state/fingerprints/$1" ] && read -r id noted <"$state/fingerprints/$1" || return 1
  [ "$noted" = "$2" ] && grep -q "^$id" "$scratch/snapshot-ids"
}

# backup_in_pause NAME ARG...: runs `restic backup`, and pauses the volume's containers once restic is ready to read. The
# caller unpauses them.
#
# restic reads each --exclude-file after it has connected, derived its key and written its lock, and before it reads the
# volume. The first one is a pipe, so restic waits until that is closed. The second one exists only once the containers
# are paused, so restic fails if the pipe is closed for another reason, such as the end of this shell.
backup_in_pause() {
  local pipe=$scratch/gate proof=$scratch/is-paused gate process
  rm -f "$pipe" "$proof" && mkfifo "$pipe" && exec {gate}<>"$pipe" || return
  echo '# excludes nothing' >&"$gate"
  restic backup --exclude-file "$pipe" --exclude-file "$proof" "${@:2}" {gate}>&- &
  process=$!
  # The line stays in the pipe until restic has read it.
  while read -r -t 0 -u "$gate"; do
    kill -0 "$process" 2>/dev/null || { wait "$process"; return; }
    sleep 0.05
  done
  { pause "$1" && : >"$proof"; } || { end_restic "$process"; return 1; }
  exec {gate}>&-
  ends_within "$PAUSE_SECONDS" "$process" || { end_restic "$process"; return "$PAUSE_EXCEEDED"; }
  wait "$process"
}

# ends_within SECONDS PROCESS
ends_within() {
  # shellcheck disable=SC2016 # for the inner shell
  timeout "$1" sh -c 'while kill -0 "$1" 2>/dev/null; do sleep 0.05; done' sh "$2"
}

# end_restic PROCESS: gives restic a moment to remove its lock, as restic_within does.
end_restic() {
  kill -INT "$1"
  ends_within 2 "$1" || kill -KILL "$1"
  wait "$1"
} 2>/dev/null

# pause NAME: pauses the containers of a volume. They are noted first, so that they go on even if this process is killed.
pause() {
  local containers
  containers=$(containers_of "$1") || return
  [ -n "$containers" ] || { echo 'its containers have ended during the backup' >&2 && return 1; }
  echo "$containers" >>"$state/paused" && xargs docker pause <<<"$containers" >/dev/null
}

unpause() {
  local container status=0
  [ -e "$state/paused" ] || return 0
  while read -r container; do
    docker unpause "$container" >/dev/null 2>&1 || [ -z "$(docker ps --quiet --filter "id=$container" --filter status=paused)" ] ||
      { echo "the container $container is still paused" >&2 && status=1; }
  done <"$state/paused"
  [ "$status" = 0 ] && rm "$state/paused"
}
