# shellcheck shell=bash
# Every background process of the lab has LAB_PROCESS=<folder of the lab>/<name> in its environment, by which it is
# found. Process ids aren't recorded: after an interruption, a record could be missing or refer to another program's
# process.

# start_process NAME LOG COMMAND...: starts a background process in its own session, so that its whole group can be
# ended. It inherits no open files (locks, pipes) and no environment variables, which may contain secrets. Returns when
# the process can be found or has ended.
start_process() {
  local what=$1 log=$2 file started
  shift 2
  (
    for file in "/proc/$BASHPID/fd"/*; do
      file=${file##*/}
      [ "$file" -le 2 ] || eval "exec $file>&-"
    done
    exec setsid env -i PATH="$PATH" LAB_PROCESS="$what" "$@" </dev/null >"$log" 2>&1
  ) &
  started=$!
  while kill -0 "$started" 2>/dev/null && ! is_running "$what"; do sleep 0.02; done
}

# lab_processes FOLDER: prints "<process id> <name>" of each session leader whose name is a path below FOLDER. Its child
# processes, about a hundred for a machine, are in the same group.
lab_processes() {
  local file number mark
  for file in $(grep -lsF "LAB_PROCESS=$1/" /proc/[0-9]*/environ || true); do
    number=${file#/proc/}
    number=${number%/environ}
    mark=$(mark_of "$number") || continue
    [[ $mark != "$1/"* ]] || printf '%s %s\n' "$number" "$mark"
  done
}

# mark_of ID: prints the name of a lab process; fails for any other process.
mark_of() {
  local state entry
  { read -r state <"/proc/$1/stat"; } 2>/dev/null || return 1
  read -ra state <<<"${state##*) }"
  [ "${state[3]}" = "$1" ] || return 1
  while IFS= read -r -d '' entry; do
    [[ $entry != LAB_PROCESS=* ]] || { printf '%s' "${entry#LAB_PROCESS=}" && return; }
  done 2>/dev/null <"/proc/$1/environ"
  return 1
}

# is_running WHAT
is_running() {
  local what
  while read -r _ what; do
    [ "$what" != "$1" ] || return 0
  done < <(lab_processes "${1%/*}")
  return 1
}

# end_processes TEST ID...: kills processes with their groups, and waits until they are gone. They have nothing to save.
# The command TEST checks before each signal that the id still belongs to the same kind of process, as ids are reused.
end_processes() {
  local test=$1 number killed='' tries=0
  shift
  for number in "$@"; do
    "$test" "$number" || continue
    kill -KILL -- "-$number" 2>/dev/null || kill -KILL "$number" 2>/dev/null || true
    killed+=${killed:+|}$number
  done
  while [ -n "$killed" ] && is_any_alive "$killed" && [ "$tries" -lt 100 ]; do
    sleep 0.05
    tries=$((tries + 1))
  done
}

# is_any_alive 'ID|ID...': succeeds if one of the processes, or a member of its group, has yet to exit. A member may
# outlive its leader. Zombies don't count: they hold nothing, and the init of a container may never collect them.
is_any_alive() {
  # A line of stat begins: id (name) state parent group
  grep -qsE -e "^($1) \(.*\) [^Z] " -e "\) [^Z] [0-9]+ ($1) " /proc/[0-9]*/stat
}

is_of_lab() { mark_of "$1" >/dev/null; }

# end_named WHAT
end_named() {
  local number what
  while read -r number what; do
    [ "$what" != "$1" ] || end_processes is_of_lab "$number"
  done < <(lab_processes "${1%/*}")
}

# end_below FOLDER: ends every process marked with a path below FOLDER.
end_below() {
  local numbers
  mapfile -t numbers < <(lab_processes "$1" | cut -d' ' -f1)
  end_processes is_of_lab "${numbers[@]}"
}
