# shellcheck shell=sh
# Comes before every script that changes packages or their lists, and defines how it runs the package manager.

# After each use of apt, needrestart would restart services on its own, containerd among them.
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 LC_ALL=C
# The status of `patiently` if the lock stays taken. Callers try nothing else then, as it would wait again.
STILL_LOCKED=75
# Messages about waiting go to standard error, also from commands whose output is stored.
exec 5>&2

# Succeeds while cloud-init sets up a machine that has just booted. It may still change the package sources, and its own
# apt gives up on a lock after 30 s. Commands of a user may keep it running for ever, so only the first 15 minutes count.
is_cloud_init_running() {
  [ -d /run/cloud-init ] && [ ! -e /run/cloud-init/result.json ] &&
    read -r uptime _ </proc/uptime && [ "${uptime%.*}" -lt 900 ] &&
    [ -n "$(systemctl list-jobs --no-legend cloud-final.service 2>/dev/null)" ]
}

# patiently COMMAND...: runs a command of a package manager once cloud-init has finished, and repeats it for up to 10
# minutes while another one holds a lock. apt's own DPkg::Lock::Timeout doesn't cover the locks of lists and downloads.
patiently() {
  if is_cloud_init_running; then
    echo 'waiting for cloud-init to finish' >&5
    while sleep 2 && is_cloud_init_running; do :; done
  fi
  waits=0
  while :; do
    result=0
    { errors=$("$@" 2>&1 >&4 4>&- 5>&-) || result=$?; } 4>&1
    case $result:$errors in
      0:*) break ;;
      *'Could not get lock'* | *'locked by another process'*) result=$STILL_LOCKED ;;
      *) break ;;
    esac
    [ "$((waits += 1))" -le 120 ] || break
    [ "$waits" != 1 ] || echo 'waiting for another package manager to finish' >&5
    sleep 5
  done
  [ -z "$errors" ] || printf '%s\n' "$errors" >&2
  return "$result"
}

apt_get() { patiently apt-get -q -y -o Dpkg::Options::=--force-confold "$@"; }

# Completes an interrupted installation, after which apt refuses to work. apt fixes other errors, or reports them better.
finish_interrupted() { patiently dpkg --configure -a --force-confold || [ $? != "$STILL_LOCKED" ]; }

# Prints the packages that apt would remove to repair broken dependencies, except PACKAGES, which are installed again.
lost_by_repair() {
  apt-get -s install --fix-broken --no-install-recommends 2>/dev/null |
    awk -v kept=" ${PACKAGES:-} " '$1 == "Remv" && !index(kept, " " $2 " ") { print $2 }' | paste -sd ' '
}

# with_repairs COMMAND...: runs a command that installs with apt. On most machines it succeeds at once, and on a slow
# board the repairs take long. Otherwise repairs what an interrupted run has left, reads the lists, and runs it again.
with_repairs() {
  { first=$("$@" 2>&1 >&3 3>&-) && return; } 3>&1
  [ $? != "$STILL_LOCKED" ] || { printf '%s\n' "$first" >&2 && return "$STILL_LOCKED"; }
  finish_interrupted && apt_get update || return
  lost=$(lost_by_repair) || true
  # With packages as arguments, apt refuses to fix missing dependencies of another installation.
  [ -n "$lost" ] || apt_get install --fix-broken --no-install-recommends >/dev/null 2>&1 || true
  "$@" && return
  [ -z "$lost" ] || echo "E: packages have broken dependencies, and their repair would remove $lost" >&2
  printf '%s\n' "$first" >&2
  return 1
}
