# shellcheck shell=bash
# Makes a backup, and prints its result. Progress goes to standard error.
cd /var/lib/pulumi-swarm/backup || exit
is_running() { [[ $(systemctl is-active swarm-backup) == *activating ]]; }

! is_program_outdated ||
  echo 'warning: the backup program of an earlier release keeps only one backup a day; fix: run up' >&2
: >>progress
tail --pid=$$ --sleep-interval=0.2 --lines=0 --follow progress >&2 2>/dev/null &
# A backup that has begun earlier lacks the latest changes.
! is_running || echo 'waiting for the backup that is running' >&2
while is_running; do sleep 2; done
previous=$(stat --format=%y result 2>/dev/null)
# Tells the program that somebody waits for it. A service takes no arguments.
: >requested
messages=$(systemctl start --wait swarm-backup 2>&1)
rm -f requested
if [ "$(stat --format=%y result 2>/dev/null)" = "$previous" ]; then
  echo "the backup has left no result. $messages" >&2
  exit 1
fi
cat result
check_disk
