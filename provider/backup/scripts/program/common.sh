#!/usr/bin/env bash
# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the settings and the other parts
# swarm-backup: backs up this machine's volumes and folders with restic, and restores them. Installed by Pulumi; the next
# `up` undoes changes. As root:
#   swarm-backup run            everything, as the timer does
#   swarm-backup snapshots      what there is, as JSON
#   swarm-backup restic ARG...  any command of restic with this repository, such as `restic check`
set -uo pipefail
umask 077
etc=/etc/pulumi-swarm/backup
state=/var/lib/pulumi-swarm/backup
# Containers that are paused now.
paused=$state/paused
export LC_ALL=C HOME=/root RESTIC_CACHE_DIR=$state/cache
# shellcheck source=/dev/null
. "$etc/settings" || exit
# Holds an `ssh` with the key and host key for the repository, if they are set.
PATH=$etc/bin:$PATH:/usr/sbin:/sbin

# Volumes below this size, in MB, are read within seconds.
SMALL=100
# Days between two runs of `restic prune`, which reads much of the repository.
PRUNE_DAYS=7
# Half-minutes to wait for another machine that has locked the repository.
LOCK_TRIES=240
# Bytes that stay free on the storage: `restic prune` writes new files of 16 MiB before it deletes old ones.
RESERVE=50000000

stop() { printf '%s\n' "$1" >&2 && exit 1; }

# repository ARG...: runs restic, and waits while another machine has locked the repository. Its messages go to standard
# error. Locks of processes that were killed are removed.
repository() {
  local tries=$LOCK_TRIES messages status
  messages=$(mktemp)
  until restic "$@" 2>"$messages"; do
    status=$?
    if ! grep -q 'already locked' "$messages" || [ "$((tries -= 1))" = 0 ]; then
      grep -v '^$' "$messages" >&2
      rm "$messages"
      return "$status"
    fi
    sleep 30
    restic unlock --quiet 2>/dev/null
  done
  rm "$messages"
}

# storage_free: prints the free bytes of the repository's disk; nothing for storage that doesn't tell, such as S3.
storage_free() {
  local place=${RESTIC_REPOSITORY#sftp:}
  case $RESTIC_REPOSITORY in
    /*) df --output=avail --block-size=1 "$place" | tail -n 1 ;;
    sftp://*) sftp_free "$RESTIC_REPOSITORY" ;;
    sftp:*) sftp_free "$place" ;;
  esac 2>/dev/null
}

# sftp_free DESTINATION
sftp_free() {
  echo df | timeout 60 sftp -q -S "$(command -v ssh)" -b - -- "$1" | awk '$3 ~ /^[0-9]+$/ { printf "%.0f\n", $3 * 1024 }'
}

# require_storage PATH: fails if the repository has no room for what a backup of the path adds, counted without compression.
# On a full disk, restic can't even write the lock that it needs to delete old backups.
require_storage() {
  local free added
  free=$(storage_free)
  [ -n "$free" ] && [ "$(du --summarize --bytes "$1" 2>/dev/null | cut -f 1)" -ge "$((free - RESERVE))" ] || return 0
  added=$(restic backup --dry-run --no-lock --json --quiet --host "$MACHINE" -- "$1" 2>/dev/null |
    sed -n 's/.*"data_added":\([0-9]*\).*/\1/p')
  [ "$((added + RESERVE))" -gt "$free" ] || return 0
  echo "the storage has $((free / 1000000)) MB free, but $(((added + RESERVE) / 1000000)) MB are needed: make room there" >&2
  return 1
}
