# shellcheck shell=bash disable=SC2153,SC2154 # common.sh and the settings define the variables
# Decides which volumes this machine saves. Deployments leave a note for each stack (core/swarm/data/backup-notes.ts). A
# machine may have missed one, so a volume that a task writes to is also saved if no note names it.

STACK_LABEL=com.docker.stack.namespace

# read_notes: sets `notes` to the lines of all notes, each as STACK WORD NAME.
read_notes() {
  local file word name
  notes=()
  for file in "$NOTES"/*; do
    [ -f "$file" ] || continue
    while read -r word name; do notes+=("${file##*/} $word $name"); done <"$file"
  done
}

# is_noted WORD NAME STACK: STACK is a pattern for the stack that has created the volume. A template matches only the
# volumes of its own stack.
is_noted() {
  local line stack word name
  for line in "${notes[@]}"; do
    IFS=' ' read -r stack word name <<<"$line"
    # shellcheck disable=SC2053 # patterns
    if [[ $word == "$1" && ($2 == "$name" || ($2 == $name && $stack == $3)) ]]; then return 0; fi
  done
  return 1
}

# noted_names WORD...: prints the names that the notes have after these words, except for templates.
noted_names() {
  local line word name
  for line in "${notes[@]}"; do
    IFS=' ' read -r _ word name <<<"$line"
    if is_among "$word" "$@" && [[ $name != *'*'* ]]; then echo "$name"; fi
  done | sort --unique
}

# listed_names: prints the names under backup.volumes.
listed_names() {
  local index
  for ((index = 0; index < ${#VOLUMES[@]}; index += 4)); do echo "${VOLUMES[index]}"; done
}

is_listed() { grep -qxF -- "$1" <<<"$(listed_names)"; }

# read_options NAME: sets `options` to BEFORE AFTER PAUSE. Those under backup.volumes replace those of an application.
# PAUSE is `yes` for a known database and for `pause: true`, `no` for `pause: false`, and else `auto`.
read_options() {
  local index line word name encoded
  options=('' '' auto)
  for line in "${notes[@]}"; do
    IFS=' ' read -r _ word name encoded <<<"$line"
    [ "$name" = "$1" ] || continue
    case $word in
      before) options[0]=$(base64 --decode <<<"$encoded") ;;
      after) options[1]=$(base64 --decode <<<"$encoded") ;;
      paused) options[2]=yes ;;
      unpaused) options[2]=no ;;
    esac
  done
  for ((index = 0; index < ${#VOLUMES[@]}; index += 4)); do
    if [ "${VOLUMES[index]}" = "$1" ]; then options=("${VOLUMES[@]:index+1:3}"); fi
  done
  if [ "${options[2]}" = auto ] && is_noted database "$1" '*'; then options[2]=yes; fi
}

# task_volumes: prints the named volumes that the tasks of stacks can write to, also those that have ended.
task_volumes() {
  local format='{{range .Mounts}}{{if and .RW (eq .Type "volume")}}{{println .Name}}{{end}}{{end}}'
  # A container may be removed meanwhile.
  docker ps --all --quiet --filter "label=$STACK_LABEL" |
    xargs --no-run-if-empty docker container inspect --format "$format" 2>/dev/null | grep -vxE '[0-9a-f]{64}|'
}

# state_of NAME STACK TASK_VOLUME...: prints `wanted`, `old` or `unwanted` for a volume of this machine.
state_of() {
  if is_among "$1" "${EXCLUDED[@]}"; then
    echo unwanted
  elif is_noted save "$1" "$2"; then
    echo wanted
  elif is_noted old "$1" "$2"; then
    if [ -n "$(users_of "$1")" ]; then echo wanted; else echo old; fi
  elif is_listed "$1"; then
    echo wanted
  elif is_noted skip "$1" "$2" || ! is_among "$1" "${@:3}"; then
    echo unwanted
  elif is_mounted "$1" && [ "$(volume_option "$1" type)" != tmpfs ]; then
    echo wanted
  else
    echo unwanted
  fi
}

# select_volumes: prints a line for each volume of this machine that matters, with one of these words before its name:
#   mounted    it is saved
#   unmounted  it is on other storage, and no container has it mounted here
#   old        an old copy that is saved a last time, which tells a restore that it is no longer in use
select_volumes() {
  local volumes name stack written
  volumes=$(docker volume ls --format "{{.Name}} {{.Label \"$STACK_LABEL\"}}" | sort) || return
  mapfile -t written < <(task_volumes)
  while read -r name stack; do
    [ -n "$name" ] || continue
    case $(state_of "$name" "$stack" "${written[@]}") in
      wanted) if is_mounted "$name"; then echo "mounted $name"; else echo "unmounted $name"; fi ;;
      old) if [ ! -e "$state/saved-unused/$name" ] && is_mounted "$name"; then echo "old $name"; fi ;;
    esac
  done <<<"$volumes"
  # On other nodes than the service's, a folder with the same path needn't be a copy, so none is saved as `old`.
  while read -r name; do
    if is_folder "$name" && ! is_among "$name" "${EXCLUDED[@]}" && [ -e "$(decoded "$name")" ]; then echo "mounted $name"; fi
  done < <(noted_names save)
}

# required_volumes: on a manager, prints the volumes that some node has to save. Asks the swarm, as a note may be outdated.
required_volumes() {
  local format='{{range .Spec.TaskTemplate.ContainerSpec.Mounts}}{{println .Source}}{{end}}' names name mounted
  mapfile -t names < <(noted_names require)
  [ ${#names[@]} -gt 0 ] || return 0
  # The volumes of replicas, such as data and data.2, have the source `data{{…}}`.
  mapfile -t mounted < <(docker service ls --quiet | xargs --no-run-if-empty docker service inspect --format "$format" |
    sed 's/{{.*//; s|/$||')
  for name in "${names[@]}"; do
    is_among "$name" "${EXCLUDED[@]}" && continue
    if is_among "$(decoded "$name")" "${mounted[@]}" || is_among "${name%.[0-9]*}" "${mounted[@]}"; then echo "$name"; fi
  done
}

# retire_volumes NAME...: tells a full restore of the volumes that the stacks have given up since the last backup. Their
# backups stay. The names are those of this machine's volumes.
retire_volumes() {
  local name tags=''
  [ ! -e "$state/noted" ] || while read -r name; do
    is_noted save "$name" '*' || is_noted old "$name" '*' || is_listed "$name" || tags+=,retires:$name
  done <"$state/noted"
  [ -z "$tags" ] || leave_note "$ENVIRONMENT$tags" || return
  {
    noted_names save old
    for name; do if is_noted save "$name" '*'; then echo "$name"; fi; done
  } | sort --unique >"$state/noted"
}
