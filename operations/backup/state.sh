# shellcheck shell=bash
# Prints a line each: the time, when the next backup is due, the state of the timer, and what the backup does. Then the
# result of the last backup.
cd /var/lib/pulumi-swarm/backup || exit
activity=idle
if [ -e running ]; then
  if [[ $(systemctl is-active swarm-backup) == *activating ]]; then activity=running; elif [ -e running ]; then activity=interrupted; fi
fi
printf '%s\n' "$(date +%s)" "$(cat due 2>/dev/null)" "$(systemctl is-active swarm-backup.timer)" "$activity"
[ ! -e result ] || cat result
