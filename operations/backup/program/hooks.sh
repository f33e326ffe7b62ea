# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Runs the commands `before` and `after`.

# In a container, starts a shell that notices a failure in a pipe. The `sh` of Debian 12 and Ubuntu doesn't.
# shellcheck disable=SC2016 # for the container's shell
STRICT_SHELL='for shell in sh bash; do
  if "$shell" -c "set -o pipefail" 2>/dev/null; then exec "$shell" -e -o pipefail; fi
done
[ -n "$1" ] || exec sh -e
echo "no shell of the container has pipefail: write the command without a pipe" >&2
exit 1'

# hook before|after VOLUME COMMAND: runs a command in a container that uses the volume, if there is one; with an empty
# VOLUME, on the machine.
hook() {
  local mark=SWARM_BACKUP_HOOK=$scratch/$BASHPID/$1 shell container has_pipe='' status message
  [ -n "$3" ] || return 0
  shell=(env "$mark" bash -e -o pipefail)
  if [ -n "$2" ]; then
    container=$(containers_of "$2" | sed -n 1p) || return
    [ -n "$container" ] || return 0
    [[ ${3//||/} != *'|'* ]] || has_pipe=yes
    shell=(docker exec --interactive --env "$mark" "$container" sh -c "$STRICT_SHELL" sh "$has_pipe")
  fi
  # Sent over standard input, as other users can read arguments; as a group, so that it can't consume its own rest.
  timeout --kill-after 5 "$HOOK_SECONDS" "${shell[@]}" <<<$'{ :\n'"$3"$'\n} </dev/null' >"$scratch/hook" 2>&1 && return
  status=$?
  message=$(last_lines <"$scratch/hook")
  if is_timeout "$status"; then
    # The end of `docker exec` ends nothing in the container.
    grep -lsxzF "$mark" /proc/[0-9]*/environ | cut -d / -f 3 | while read -r process; do kill -KILL "$process"; done 2>/dev/null
    echo "the command $1 it was ended; its limit is $HOOK_SECONDS s (backup.hookSeconds)${message:+: $message}" >&2
  else
    echo "the command $1 it failed with exit status $status${message:+: $message}" >&2
  fi
  return 1
}

# with_hooks VOLUME BEFORE AFTER COMMAND...: AFTER is noted in a file first, so that it runs even if this process is killed.
with_hooks() {
  local status=0
  printf '%s\n' "$1" "$3" >"$state/after" && sync "$state/after" || return
  hook before "$1" "$2" && ("${@:4}") || status=1
  clean_up && return "$status"
}

# clean_up: unpauses containers, and runs the `after` that is still due.
clean_up() {
  local status=0
  unpause || status=1
  [ ! -e "$state/after" ] || hook after "$(head -n 1 "$state/after")" "$(tail -n +2 "$state/after")" || status=1
  rm -f "$state/after"
  return "$status"
}
