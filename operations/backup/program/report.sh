# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Calls onFailure and onSuccess. Each machine reports its own failure. Success is reported once for the whole swarm, by
# the machine that finishes last: each adds `complete` to its inventory (inventory.sh), and looks at those of the others.

# report URL TEXT: sends the results. The URL may contain a key, so it is no argument.
report() {
  [ -n "$1" ] || return 0
  printf '%s\n' "$ENVIRONMENT, $MACHINE: $2" "${results[@]}" |
    curl --silent --show-error --fail --max-time 30 --config <(printf 'url = "%s"\n' "$1") --data-binary @- >/dev/null ||
    echo 'the report could not be sent' >&2
}

# report_success: for a machine whose own backup is complete.
report_success() {
  local closing=(complete) members missing
  [ -n "$ON_SUCCESS" ] || return 0
  if is_only_node; then report "$ON_SUCCESS" 'backup complete' && return; fi
  [ -n "$first${claims[*]}" ] || return 0
  # Only a manager knows which nodes and volumes there are.
  if [ -n "$first" ]; then
    mapfile -t members < <(docker node ls --quiet)
    closing+=("${members[@]/#/member:}" "${expected[@]/#/needs:}")
  fi
  publish_inventory "${closing[@]}" && missing=$(missing_for_success) || return
  [ -z "$missing" ] || { echo "onSuccess waits for: ${missing//$'\n'/, }" >&2 && return; }
  publish_inventory "reported:$(date +%s)" && report "$ON_SUCCESS" 'backup complete on all nodes'
}

# missing_for_success: prints the machines with data, and the volumes, that have no complete backup which began after the
# last report of success, and after this machine's previous time in the schedule.
missing_for_success() {
  local list last_report latest complete node line name
  list=$(inventories) || return
  last_report=$(tag_values reported <<<"$list" | sort --numeric-sort | tail -n 1)
  latest=$(latest_of_each_machine <<<"$list")
  complete=$(grep -F '"complete"' <<<"$latest" | started_after "$(earliest_start)" | started_after "${last_report:-0}")
  [[ $complete == *'"member:'* ]] || echo 'the manager that saves the swarm'
  while read -r node; do
    line=$(grep -F "\"node:$node\"" <<<"$latest")
    [[ ! $line =~ \"(has|unmounted): || $complete == *"$line"* ]] || field hostname <<<"$line"
  done < <(tag_values member <<<"$complete")
  while read -r name; do
    [[ $complete == *"\"has:$name\""* || $complete == *"\"unmounted:$name\""* ]] || item "$name"
  done < <(tag_values needs <<<"$complete")
}
