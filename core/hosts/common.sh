# shellcheck shell=bash
# Shared by all set-up modules. Scripts are appended to it and run by bash -s as root. They can be run again at any
# time.
# MACHINE: name of the machine.
set -Eeuo pipefail
export LC_ALL=C
PATH=$PATH:/usr/sbin:/sbin
umask 022
step='begin'

# begin STEP: sets the name of the current step, for error messages.
begin() { step=$1; }

failed() {
  printf '%s: %s: failed with exit status %s at: %s\n  fix: see the lines above for the cause; then run it again\n' \
    "$MACHINE" "$step" "$1" "$2" >&2
}
trap 'failed "$?" "$BASH_COMMAND"' ERR

# stop CAUSE FIX: ends the set-up with an error message.
stop() {
  printf '%s: %s failed: %s\n  fix: %s\n' "$MACHINE" "$step" "$1" "$2" >&2
  exit 1
}

# hostCall() in script.ts sends SIGTERM when the time limit is reached.
trap 'stop "it reached its time limit" "see the lines above for what it waits for, or raise limits.installSeconds"' TERM

# install_file PATH: replaces the file atomically by standard input if the content differs. Compares in bash, because
# starting a process takes a small board longer than the work itself.
install_file() {
  local path=$1 wanted='' found='' new
  IFS= read -r -d '' wanted || true
  [ ! -e "$path" ] || IFS= read -r -d '' found <"$path" || true
  [ "$found" != "$wanted" ] || return 0
  # Hosts may share a folder over NFS.
  new=$path.$HOSTNAME.$$
  printf '%s' "$wanted" >"$new"
  mv "$new" "$path"
}

# install_lines PATH COMMENT LINE...: writes the lines to the file below the comment. Removes the file if there are no
# lines.
install_lines() {
  local path=$1
  if [ $# -gt 2 ]; then
    printf '%s\n' "${@:2}" | install_file "$path"
  elif [ -e "$path" ]; then
    rm "$path"
  fi
}

# install_block PATH NAME TEXT: replaces the block between the marks "# begin NAME" and "# end NAME", and keeps the
# other lines. Removes the block if TEXT is empty. If the end mark is missing, only the begin mark is removed.
install_block() {
  local path=$1 begin="# begin $2" end="# end $2" block=${3:+"# begin $2"$'\n'$3$'\n'"# end $2"$'\n'}
  local line others='' held='' is_inside='' has_block=''
  if [ -e "$path" ]; then
    while IFS= read -r line || [ -n "$line" ]; do
      case $line in
        "$begin") others+=$held held='' is_inside=yes has_block=yes ;;
        "$end") [ -n "$is_inside" ] || others+=$line$'\n'; held='' is_inside='' ;;
        *) if [ -n "$is_inside" ]; then held+=$line$'\n'; else others+=$line$'\n'; fi ;;
      esac
    done <"$path"
  fi
  [ -n "$block$has_block" ] || return 0
  printf '%s' "$others$held$block" | install_file "$path"
}

# hosts_files: prints /etc/hosts and its cloud-init template, which overwrites it at every boot if manage_etc_hosts is
# set.
hosts_files() {
  echo /etc/hosts
  compgen -G '/etc/cloud/templates/hosts.*.tmpl' || true
}
