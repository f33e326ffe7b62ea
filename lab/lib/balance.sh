# shellcheck shell=bash
# Keeps each machine on one processor, and moves machines from busy processors to others.

BALANCE_SECONDS=2 # between two checks; a check takes 15 ms of processor time

# allowed_processors: prints the numbers of the processors that this process may use.
allowed_processors() {
  local range
  for range in $(sed -n 's/^Cpus_allowed_list:\s*//p' /proc/self/status | tr , ' '); do
    seq "${range%-*}" "${range#*-}"
  done
}

# first_processor: chooses the processor for a booting machine. Neighbouring addresses get different ones.
first_processor() {
  local allowed
  mapfile -t allowed < <(allowed_processors)
  printf '%s' "${allowed[$((${MACHINE_ADDRESS##*.} % ${#allowed[@]}))]}"
}

balance_up() {
  is_running "$LAB_DIR/balance" || start_process "$LAB_DIR/balance" "$LAB_DIR/balance.log" "$LAB_HOME/balance" "$LAB_DIR"
}

# machine_sessions FOLDER: prints "machine SESSION PROCESSOR" for each running machine of the labs in FOLDER. Boards are
# left out, as they use several processors.
machine_sessions() {
  local file session state
  for file in "$1"/*/machines/*/kernel/pid; do
    { read -r session <"$file" && [ "/proc/$session/cwd" -ef "${file%/kernel/pid}" ] &&
      read -r state <"/proc/$session/stat"; } 2>/dev/null || continue
    read -ra state <<<"${state##*) }"
    printf 'machine %s %s\n' "$session" "${state[36]}"
  done
}

# machine_move SESSION PROCESSOR: moves all processes of a machine. The kernel comes first, as new processes inherit its
# processor.
machine_move() {
  local process
  for process in "$1" $(ps -o pid= -s "$1"); do
    taskset -a -c -p "$2" "$process" >/dev/null 2>&1 || true
  done
}
