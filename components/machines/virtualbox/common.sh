# shellcheck shell=bash
# Messages, and calls of VBoxManage.

# Prefix of messages: the machine, once its name is known.
subject=VirtualBox

# say TEXT: prints progress to standard error, as standard output is for results.
say() { printf '%s: %s\n' "$subject" "$1" >&2; }

# Exit status of commands that have already printed why they failed.
EXPLAINED=3

# fail STEP CAUSE FIX: prints an error and exits.
fail() {
  printf '%s: %s: %s\n  fix: %s\n' "$subject" "$1" "$2" "$3" >&2
  exit "$EXPLAINED"
}

# Reports unexpected failures with their line.
unforeseen() {
  [ "$1" -ne "$EXPLAINED" ] || exit "$EXPLAINED"
  fail "run ${BASH_SOURCE[1]##*/}, line $2" "'$3' failed with status $1" \
    'run this again; if it fails again, see the lines above for the cause'
}
set -o errtrace
trap 'unforeseen "$?" "$LINENO" "$BASH_COMMAND"' ERR

# check_virtualbox: checks the version, as the options used here are those of VirtualBox 7.
check_virtualbox() {
  local version fix
  case $(uname -s) in
    Darwin) fix='install VirtualBox 7: brew install --cask virtualbox, or from https://www.virtualbox.org/wiki/Downloads' ;;
    Linux) fix='install VirtualBox 7, with its kernel modules: see https://www.virtualbox.org/wiki/Linux_Downloads' ;;
    *) fail 'look for VirtualBox' "VirtualBox machines are only supported on Linux and macOS, not on $(uname -s)" \
      'use an environment of existing machines' ;;
  esac
  case $(uname -m) in
    x86_64 | amd64) ;;
    *) fail 'look for VirtualBox' "VirtualBox machines need an x86_64 computer, but this one is $(uname -m)" \
      'use an environment of existing machines' ;;
  esac
  command -v VBoxManage >/dev/null || fail 'look for VirtualBox' "VBoxManage isn't on the PATH" "$fix"
  version=$(VBoxManage --version 2>/dev/null | sed -n 's/^\([0-9][0-9]*\)\..*/\1/p' | tail -n 1) || true
  [ -n "$version" ] || fail 'look for VirtualBox' 'VBoxManage --version prints no version' "$fix"
  [ "$version" -ge 7 ] || fail 'look for VirtualBox' "VirtualBox $version is too old" "$fix"
}

# manage STEP ARGUMENT...: runs VBoxManage, and prints its output only if it fails.
manage() {
  local step=$1 output
  shift
  output=$(VBoxManage -q "$@" 2>&1 </dev/null) ||
    fail "$step" "VBoxManage $1: $(reason_in "$output")" "correct that, then run this again${hint:+; $hint}"
}

# reason_in OUTPUT: prints the first error in it, or else its last line.
reason_in() {
  local reason
  reason=$(sed -n 's/^VBoxManage: error: //p' <<<"$1" | sed -n 1p)
  [ -n "$reason" ] || reason=$(tail -n 1 <<<"$1")
  printf '%s' "$reason"
}

# driver_hint: prints what to do if the kernel driver, which starting machines and creating networks need, is missing.
driver_hint() {
  if [ "$(uname -s)" = Linux ] && [ ! -c /dev/vboxdrv ]; then
    printf 'the kernel driver is missing (no /dev/vboxdrv); load it (modprobe vboxdrv) or build it for this %s' \
      'kernel (/sbin/vboxconfig, or dpkg-reconfigure virtualbox-dkms)'
  fi
}

# group_command: prints the command that creates the network and base disk again after somebody has removed them.
group_command() {
  printf 'VM_GROUP=%s VM_SUBNET=%s VM_IMAGE_FILE=<image> %q group up' "$VM_GROUP" "$VM_SUBNET" "$HERE/vm"
}

# attempt COMMAND...: runs a command that may fail, because its work may already be done.
attempt() { "$@" >/dev/null 2>&1 </dev/null || true; }
