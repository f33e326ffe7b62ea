# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Lets the machines tell each other what they save. Docker knows only its own volumes, and the repository is all that the
# machines share. So each leaves an "inventory" there: a note whose tags are its claims.
#   has:NAME        it saves the volume or folder
#   unmounted:NAME  it would save the share, if no other machine does

claims=()

# publish_inventory TAG...: publishes `claims`, with further tags.
publish_inventory() {
  local tag tags=inventory:$ENVIRONMENT,node:$node_id,started:$start
  for tag in "${claims[@]}" "$@"; do tags+=,$tag; done
  leave_note "$tags"
}

inventories() { snapshot_lines --tag "inventory:$ENVIRONMENT"; }

# latest_of_each_machine: filters the lines of inventories.
latest_of_each_machine() {
  awk 'match($0, /"hostname":"[^"]*"/) { latest[substr($0, RSTART, RLENGTH)] = $0 } END { for (name in latest) print latest[name] }'
}

# started_after TIME: filters the lines of inventories by the start of their backups, in seconds since 1970.
started_after() {
  local line
  while read -r line; do
    [ -z "$line" ] || [ "$(start_of_inventory "$line")" -le "$1" ] || printf '%s\n' "$line"
  done
}

# earliest_start: prints the time from which other machines' backups belong to this one. Machines in other time zones
# have started earlier, but after this machine's previous backup. A machine with an older inventory may be gone.
earliest_start() { echo "$((start - INTERVAL_SECONDS + 300))"; }

# is_only_node: also true outside a swarm.
is_only_node() { [[ $(docker info --format '{{.Swarm.NodeID}}:{{.Swarm.Nodes}}') =~ ^:|:1$ ]]; }

# sees_all_inventories: false if each machine of a swarm has a repository on its own disk.
sees_all_inventories() { [ -z "$REPOSITORY_FOLDER" ] || is_shared "$REPOSITORY_FOLDER" || is_only_node; }

# unclaimed_volumes NAME...: prints the volumes that no machine has claimed. For a share that this machine has offered to
# save, only `has` counts.
unclaimed_volumes() {
  local current name
  current=$(inventories | latest_of_each_machine | started_after "$(earliest_start)") || return
  # A node that is down saves nothing now, whatever it did some hours ago. Only a manager knows of it.
  [ -z "$first" ] ||
    current=$(grep -vFf <(docker node ls --format '{{.ID}} {{.Status}}' | sed -n 's/\(.*\) Down$/"node:\1"/p') <<<"$current")
  for name; do
    [[ $current != *"\"has:$name\""* ]] || continue
    if is_among "$name" "${unmounted[@]}" || [[ $current != *"\"unmounted:$name\""* ]]; then echo "$name"; fi
  done
}
