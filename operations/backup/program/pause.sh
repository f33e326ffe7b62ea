# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Pauses containers while restic reads their files, and ends that pause on time.

# Exit statuses of backup_in_pause, which restic doesn't use.
PAUSE_EXCEEDED=124
PAUSE_BROKEN=125

# backup_in_pause CONTAINERS FOLDER ARG...: runs `restic backup`, and pauses the containers once restic is ready to read.
# Lists the folder's files at both ends of the pause.
#
# restic reads its --exclude-file after it has connected, derived its key and written its lock, and before it reads the
# folder. That file is a pipe, so restic waits until it is closed.
backup_in_pause() {
  local pipe=$scratch/gate gate process watcher status=0
  rm -f "$pipe" && mkfifo "$pipe" && exec {gate}<>"$pipe" || return
  echo '# excludes nothing' >&"$gate"
  restic backup --exclude-file "$pipe" "${@:3}" {gate}>&- &
  process=$!
  # The line stays in the pipe until restic has read it.
  while read -r -t 0 -u "$gate"; do
    kill -0 "$process" 2>/dev/null || { wait "$process"; return; }
    sleep 0.05
  done
  pause "$1" || { unpause; end_restic "$process"; return "$PAUSE_BROKEN"; }
  # In the background, as this shell must end the pause even if the volume or the storage hangs in the kernel.
  { list_files "$2" before && exec {gate}>&- && wait_for "$process" && list_files "$2" after; } &
  watcher=$!
  exec {gate}>&-
  ends_within "$PAUSE_SECONDS" "$watcher" || status=$PAUSE_EXCEEDED
  # Docker ends a pause by itself to stop a task, and then fails here.
  if xargs docker unpause <<<"$1" >/dev/null 2>&1; then rm "$state/paused"; else status=$PAUSE_BROKEN && unpause; fi
  if [ "$status" != 0 ]; then
    kill "$watcher" 2>/dev/null
    end_restic "$process"
    return "$status"
  fi
  wait "$watcher" || { end_restic "$process"; return 1; }
  wait "$process"
}

# wait_for PROCESS: also for a process that isn't a child of this shell.
wait_for() { tail --pid="$1" --sleep-interval=0.05 --follow /dev/null; }

# ends_within SECONDS PROCESS
ends_within() { timeout "$1" tail --pid="$2" --sleep-interval=0.05 --follow /dev/null; }

# end_restic PROCESS: gives restic a moment to remove its lock, as restic_within does.
end_restic() {
  kill -INT "$1"
  ends_within 2 "$1" || kill -KILL "$1"
  wait "$1"
} 2>/dev/null

# pause CONTAINERS: they are noted first, so that they go on even if this process is killed.
pause() { echo "$1" >>"$state/paused" && xargs docker pause <<<"$1" >/dev/null; }

# unpause: lets the noted containers go on, as far as they still exist and are paused.
unpause() {
  local container status=0
  [ -e "$state/paused" ] || return 0
  while read -r container; do
    docker unpause "$container" >/dev/null 2>&1 || [ -z "$(docker ps --quiet --filter "id=$container" --filter status=paused)" ] ||
      { echo "the container $container is still paused" >&2 && status=1; }
  done <"$state/paused"
  [ "$status" = 0 ] && rm "$state/paused"
}
