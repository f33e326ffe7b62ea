# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# A whole backup of this machine, and its result.

results=()
failures=0
# Set by save_everything: when this backup began, the machine's id in the swarm, `yes` on the machine that is_first, and
# the volumes that some machine has to save.
start='' node_id='' first='' expected=()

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

add_result() { results+=("$1") && printf '%s\n' "$1"; }

# add_failure NAME CAUSE
add_failure() { failures=$((failures + 1)) && add_result "$1: failed: $2"; }

# step NAME COMMAND...: runs a command in a subshell, and adds its failure to the results. Its output is in $scratch/output.
step() {
  ("${@:2}") >"$scratch/output" 2>"$scratch/messages" && return
  add_failure "$1" "$(last_lines <"$scratch/messages")"
  return 1
}

# attempt NAME COMMAND...: a step that saves something.
attempt() {
  local seconds=$SECONDS warning
  progress "saving the $1"
  : >"$scratch/warnings"
  step "$@" || return
  add_result "$1: saved in $((SECONDS - seconds)) s ($(<"$scratch/output"))"
  while read -r warning; do add_result "$1: warning: $warning"; done <"$scratch/warnings"
}

# plan: notes when the schedule wants the next backup, for `status` and for alarms (stacks/home/visualizer).
plan() {
  local next
  # In UTC, as `date` doesn't know all names of time zones.
  next=$(systemd-analyze calendar "$SCHEDULE" 2>/dev/null | sed -n 's/^ *\(Next elapse\|(in UTC)\): [A-Za-z]* \(.* UTC\)$/\2/p' | tail -n 1)
  if [ -n "$next" ]; then date --date="$next" +%s >"$state/due"; else rm -f "$state/due"; fi
}

# save_volumes: saves the volumes that this machine has. Sets `mounted` and `unmounted` (see select_volumes).
save_volumes() {
  local word name old=()
  read_notes
  step 'listing its volumes' select_volumes || return
  while read -r word name; do
    case $word in
      mounted) mounted+=("$name") ;;
      unmounted) unmounted+=("$name") ;;
      old) old+=("$name") ;;
    esac
  done <"$scratch/output"
  step 'noting the volumes that stacks have given up' retire_volumes "${mounted[@]}"
  claims+=("${mounted[@]/#/has:}" "${unmounted[@]/#/unmounted:}")
  if [ -n "${claims[*]}${notes[*]}${VOLUMES[*]}" ]; then step 'listing its volumes' publish_inventory; fi
  for name in "${mounted[@]}" "${old[@]}"; do attempt "$(item "$name")" save_volume "$name"; done
}

# settle_others: deals with the volumes in `expected` and `unmounted` that no machine has claimed.
settle_others() {
  local name awaited=("${unmounted[@]}") unclaimed=("${unmounted[@]}")
  for name in "${expected[@]}"; do
    is_among "$name" "${mounted[@]}" "${unmounted[@]}" || awaited+=("$name")
  done
  if [ ${#awaited[@]} -gt 0 ] && sees_all_inventories; then
    await_claims "${awaited[@]}" || return
    mapfile -t unclaimed <"$scratch/output"
  fi
  for name in "${unclaimed[@]}"; do
    if is_among "$name" "${unmounted[@]}"; then
      attempt "volume $name" save_unmounted "$name"
    elif is_listed "$name" && ! is_noted require "$name" '*'; then
      add_failure "$(item "$name")" 'no node has it; fix: start its node and service, or correct backup.volumes (<stack>_<volume>)'
    else
      add_failure "$(item "$name")" 'no node has saved it; fix: start its node, or restore the volume'
    fi
  done
}

# await_claims NAME...: waits for the other machines' inventories. Leaves the unclaimed volumes in $scratch/output.
await_claims() {
  local end=$((SECONDS + INVENTORY_SECONDS)) tries=0
  while :; do
    step 'looking for the volumes of other nodes' unclaimed_volumes "$@" || return
    if [ ! -s "$scratch/output" ] || [ "$SECONDS" -ge "$end" ] || is_only_node; then return 0; fi
    [ "$((tries += 1))" != 2 ] || progress "waiting for a node that has $(xargs <"$scratch/output")"
    sleep "$((tries * 3))"
  done
}

# save_everything timer|command: the argument says what has started the backup.
save_everything() {
  local index mounted=() unmounted=()
  start=$(date +%s)
  for ((index = 0; index < ${#FOLDERS[@]}; index += 3)); do claims+=("has:${FOLDERS[index]}"); done
  step 'marking incomplete snapshots' reject_incomplete
  if docker info >/dev/null 2>&1; then
    node_id=$(docker info --format '{{.Swarm.NodeID}}')
    if is_first; then first=yes; fi
    if save_volumes; then
      mapfile -t expected < <({ listed_names && if [ -n "$first" ]; then required_volumes; fi; } | sort --unique)
    fi
    if [ -n "$first" ] && [ -n "$node_id" ]; then attempt 'state of the swarm' save_swarm; fi
  else
    add_failure volumes 'Docker does not run'
  fi
  for ((index = 0; index < ${#FOLDERS[@]}; index += 3)); do
    is_among "${FOLDERS[index]}" "${mounted[@]}" || attempt "folder ${FOLDERS[index]}" save_folder "${FOLDERS[@]:index:3}"
  done
  if has_unsaved_project; then attempt project save_project; fi
  settle_others
  # Nobody waits for the timer's backup, so that one does the slow work.
  if [ -n "$first" ] && [ "$1" = timer ]; then step 'deleting old backups' tidy; fi
}

# finish: stores and reports the result.
finish() {
  { date --utc +%FT%TZ && printf '%s\n' "$failures" "${results[@]}"; } >"$state/result.new" &&
    mv "$state/result.new" "$state/result" && rm "$state/running"
  plan
  if [ "$failures" = 0 ]; then report_success; else report "$ON_FAILURE" 'backup failed'; fi
  [ "$failures" = 0 ]
}

# has_ended_well: true if the previous backup was complete, and so has left no lock behind.
has_ended_well() { [ ! -e "$state/running" ] && [ "$(sed -n 2p "$state/result" 2>/dev/null)" = 0 ]; }

run() {
  local started_by=timer locks=possible
  # See ../start.sh.
  if rm "$state/requested" 2>/dev/null; then started_by='command'; fi
  if has_ended_well; then locks=none; fi
  : >"$state/progress"
  if [ -e "$state/running" ]; then
    add_result 'continued the backup that was interrupted'
    clean_up
  fi
  : >"$state/running" && sync "$state/running"
  if step 'opening the repository' open_repository; then
    # Other machines can't tell for half an hour that a lock of this one is stale.
    [ "$locks" = none ] || restic_within "$ANSWER_SECONDS" unlock >/dev/null 2>&1
    save_everything "$started_by"
  fi
  finish
}

# resume: runs whenever the service has ended. If it was stopped, killed or has timed out, that is a failed backup.
resume() {
  # See save_swarm.
  [ ! -e "$state/running" ] || systemctl kill --kill-who=main --signal=CONT docker 2>/dev/null
  clean_up
  [ -e "$state/running" ] || return 0
  add_failure backup "it was ended before it was complete${SERVICE_RESULT:+ ($SERVICE_RESULT)}"
  finish
}
