# shellcheck shell=bash
# Functions for the scripts in this folder, which read the settings of a host. They change nothing, and get the same
# variables as the scripts that set up the parts. During a refresh the other hosts are unknown: then only the current
# settings are used. What every host has is read with few processes, as each is slow on a small board.
begin 'check the host'

# Two digests that are unknown must not count as equal.
NO_DIGEST=unknown\ digest

# show_setting PATH FOUND WANTED: prints a setting, separated by tabs; nothing if it neither exists nor is wanted.
show_setting() {
  [ "$3" != "$NO_DIGEST" ] || stop "it is unknown whether $1 is set up: sha256sum failed" 'check that sha256sum works'
  [ -z "$2$3" ] || printf '%s\t%s\t%s\n' "$1" "${2//[$'\t\n']/ }" "${3//[$'\t\n']/ }"
}

# digest WORD TEXT: prints the word and a hash of the text; nothing for a blank text.
digest() {
  local sum
  [[ $2 == *[![:space:]]* ]] || return 0
  sum=$(sha256sum <<<"$2") || { echo "$NO_DIGEST" && return; }
  printf '%s %s' "$1" "${sum:0:12}"
}

# show_digests PATH WORD FOUND WANTED: prints a setting with hashes of both texts.
show_digests() { [[ $3$4 != *[![:space:]]* ]] || show_setting "$1" "$(digest "$2" "$3")" "$(digest "$2" "$4")"; }

# read_lines FILE: sets `lines` to the lines of a file that are no comments; to none if it does not exist.
read_lines() {
  local line
  lines=()
  [ -r "$1" ] || return 0
  while read -r line || [ -n "$line" ]; do
    [[ -z $line || $line == '#'* ]] || lines+=("$line")
  done <"$1"
}

# is_among WORD OTHER...
is_among() {
  local other
  for other in "${@:2}"; do [ "$other" != "$1" ] || return 0; done
  return 1
}

# contents FILE: prints a file, or nothing if it does not exist.
contents() { [ ! -r "$1" ] || cat "$1"; }

# block FILE: prints the lines that install_block has written to a file.
block() {
  [[ ! -r $1 || $(<"$1") != *'# begin hosts of the swarm'* ]] ||
    sed -n '/^# begin hosts of the swarm$/,/^# end hosts of the swarm$/{//!p}' "$1"
}
