# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Makes backups, deletes old ones, and reports the result.

# save NAME PATH: stores a path as a snapshot that can be found by its name.
save() { repository backup --quiet --host "$MACHINE" --tag "$ENVIRONMENT,$1" -- "$2"; }

# resume: lets paused containers go on. Also runs after the service was killed.
resume() {
  [ -e "$paused" ] || return 0
  xargs --no-run-if-empty docker unpause <"$paused" >/dev/null
  rm "$paused"
}

# save_volume NAME BEFORE AFTER PAUSE
save_volume() {
  local name=$1 before=$2 after=$3 pause=$4 folder size containers status=0
  folder=$(docker volume inspect --format '{{.Mountpoint}}' "$name") || return
  require_storage "$folder" || return
  mapfile -t containers < <(docker ps --quiet --filter "volume=$name" --filter status=running)
  # Commands are sent over standard input: other users can read arguments.
  if [ -n "$before" ] && [ ${#containers[@]} -gt 0 ]; then
    docker exec --interactive "${containers[0]}" sh <<<"$before" >&2 || { echo "the command before it failed" >&2 && return 1; }
  fi
  if [ "$pause" = yes ] && [ ${#containers[@]} -gt 0 ]; then
    size=$(du --summarize --block-size=1M "$folder" | cut -f 1)
    # Stores most of the data first, so that the pause is short.
    [ "$size" -lt "$SMALL" ] || save unfinished "$folder" 2>/dev/null
    printf '%s\n' "${containers[@]}" >"$paused"
    docker pause "${containers[@]}" >/dev/null
  fi
  save "volume:$name" "$folder" || status=$?
  resume
  if [ -n "$after" ] && [ ${#containers[@]} -gt 0 ]; then
    docker exec --interactive "${containers[0]}" sh <<<"$after" >&2 || { echo "the command after it failed" >&2 && return 1; }
  fi
  return "$status"
}

# save_folder PATH BEFORE AFTER
save_folder() {
  local path=$1 before=$2 after=$3 status=0
  [ -d "$path" ] || { echo 'there is no such folder' >&2 && return 1; }
  require_storage "$path" || return
  if [ -n "$before" ]; then bash <<<"$before" >&2 || { echo "the command before it failed" >&2 && return 1; }; fi
  save "folder:$path" "$path" || status=$?
  if [ -n "$after" ]; then bash <<<"$after" >&2 || { echo "the command after it failed" >&2 && return 1; }; fi
  return "$status"
}

# is_first: true on one machine of the swarm, which does what is needed once: the first manager by its id that isn't the
# leader, or the leader if there is no other. A manager whose engine stands still for a moment (see save_swarm) counts as
# unreachable, but as Ready. Also true outside a swarm.
is_first() {
  local role own
  read -r role own < <(docker info --format '{{.Swarm.ControlAvailable}} {{.Swarm.NodeID}}')
  [ -n "$own" ] || return 0
  [ "$role" = true ] || return 1
  [ "$own" = "$(docker node ls --filter role=manager --format '{{.Status}} {{.ID}} {{.ManagerStatus}}' |
    awk '$1 == "Ready" { print ($3 == "Leader") + 0, $2 }' | sort | sed -n '1s/.* //p')" ]
}

# save_swarm: stores the state of the swarm, with its keys. The engine stands still for the moment in which its files are
# copied: a manager that loses power leaves the same files behind, and its containers notice nothing.
save_swarm() {
  local root copy=$state/swarm engine status=0
  root=$(docker info --format '{{.DockerRootDir}}')
  require_storage "$root/swarm" || return
  engine=$(systemctl show --property=MainPID --value docker)
  rm -rf "$copy"
  mkdir -p "$copy"
  # Goes on even if this process is killed.
  (sleep 10 && kill -CONT "$engine") >/dev/null 2>&1 &
  kill -STOP "$engine" && cp -a "$root/swarm" "$copy/" || status=1
  kill -CONT "$engine"
  [ "$status" = 0 ] && save swarm "$copy" || status=1
  rm -rf "$copy"
  return "$status"
}

# tidy: deletes old backups of all machines.
tidy() {
  local ids
  mapfile -t ids < <(repository snapshots --json --tag "$ENVIRONMENT,unfinished" | grep -o '"short_id":"[0-9a-f]*"' | cut -d '"' -f 4)
  if [ ${#ids[@]} -gt 0 ]; then repository forget --quiet "${ids[@]}" || return; fi
  repository forget --quiet --tag "$ENVIRONMENT" --group-by host,tags "${KEEP[@]}" >/dev/null || return
  [ -z "$(find "$state/pruned" -mtime "-$PRUNE_DAYS" 2>/dev/null)" ] || return 0
  repository prune --quiet >/dev/null && touch "$state/pruned"
}

# attempt NAME COMMAND...: runs a command, and prints how it went. Later ones run even if it fails.
attempt() {
  local name=$1 messages seconds=$SECONDS
  if messages=$("${@:2}" 2>&1 >/dev/null); then
    results+=("$name: saved in $((SECONDS - seconds)) s")
  else
    results+=("$name: failed: $(grep -v '^ *$' <<<"$messages" | tail -n 1)")
    failures=$((failures + 1))
  fi
  printf '%s\n' "${results[-1]}"
}

# report URL: sends the results. The URL may contain a key, so it is no argument.
report() {
  [ -n "$1" ] || return 0
  printf '%s\n' "$ENVIRONMENT, $MACHINE: $2" "${results[@]}" |
    curl --silent --show-error --fail --max-time 30 --config <(printf 'url = "%s"\n' "$1") --data-binary @- >/dev/null ||
    echo 'the report could not be sent' >&2
}

# plan: notes when the schedule wants the next backup, for alarms about missing ones (stacks/home/visualizer).
plan() {
  local next
  mkdir -p "$state"
  # In UTC, as `date` doesn't know all names of time zones.
  next=$(systemd-analyze calendar "$SCHEDULE" 2>/dev/null | sed -n 's/^ *\(Next elapse\|(in UTC)\): [A-Za-z]* \(.* UTC\)$/\2/p' | tail -n 1)
  if [ -n "$next" ]; then date --date="$next" +%s >"$state/due"; else rm -f "$state/due"; fi
}

run() {
  local index results=() failures=0 first=''
  mkdir -p "$state"
  if [ -e "$state/running" ]; then
    results+=('continued the backup that was interrupted')
    # Other machines can't tell for half an hour that the lock of this one is stale.
    restic unlock --quiet 2>/dev/null
  fi
  : >"$state/running" && sync "$state/running"
  if docker info >/dev/null 2>&1; then
    for ((index = 0; index < ${#VOLUMES[@]}; index += 4)); do
      docker volume inspect "${VOLUMES[index]}" >/dev/null 2>&1 || continue
      attempt "volume ${VOLUMES[index]}" save_volume "${VOLUMES[@]:index:4}"
    done
    if is_first; then first=yes; fi
    if [ -n "$first" ] && [ -n "$(docker info --format '{{.Swarm.NodeID}}')" ]; then attempt 'state of the swarm' save_swarm; fi
  elif [ ${#VOLUMES[@]} -gt 0 ]; then
    attempt volumes stop 'Docker does not run'
  fi
  for ((index = 0; index < ${#FOLDERS[@]}; index += 3)); do
    attempt "folder ${FOLDERS[index]}" save_folder "${FOLDERS[@]:index:3}"
  done
  if [ -n "$first" ] && ! messages=$(tidy 2>&1); then
    results+=("deleting old backups: failed: $(tail -n 1 <<<"$messages")")
    failures=$((failures + 1))
  fi
  { date --utc +%FT%TZ && printf '%s\n' "$failures" "${results[@]}"; } >"$state/result.new"
  mv "$state/result.new" "$state/result"
  rm "$state/running"
  plan
  if [ "$failures" = 0 ]; then report "$ON_SUCCESS" 'backup complete'; else report "$ON_FAILURE" 'backup failed'; fi
  [ "$failures" = 0 ]
}

# prepare: creates the repository if there is none. A repository with another password is an error.
prepare() {
  local messages
  messages=$(repository cat config 2>&1 >/dev/null) && return
  restic init >/dev/null 2>&1 || stop "$(tail -n 1 <<<"$messages")"
}

# store: stores the archive on standard input, which has the project with the state of its environments.
store() {
  local archive=$state/project.tar status=0
  mkdir -p "$state"
  cat >"$archive"
  # Standard input also ends when the sender is interrupted. Half an archive must not become the newest backup.
  gzip --test <"$archive" && require_storage "$archive" && MACHINE=$ENVIRONMENT save project "$archive" || status=$?
  rm "$archive"
  return "$status"
}
