# shellcheck shell=bash
# Prints a line each: the time, when the next backup is due, the state of the timer, what the backup does, and whether
# its program is outdated. Then the result of the last backup, and any warning about the repository.
cd /var/lib/pulumi-swarm/backup || exit
activity=idle
[ ! -d restored ] || activity=restored
if [ -e running ]; then
  if [[ $(systemctl is-active swarm-backup) == *activating ]]; then activity=running; elif [ -e running ]; then activity=interrupted; fi
fi
program=current
! is_program_outdated || program=outdated
printf '%s\n' "$(date +%s)" "$(cat due 2>/dev/null)" "$(systemctl is-active swarm-backup.timer)" "$activity" "$program"
[ ! -e result ] || cat result
grep -qs "^export RESTIC_REPOSITORY='/" /etc/pulumi-swarm/backup/settings || exit 0
check_disk
