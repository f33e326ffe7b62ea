# shellcheck shell=bash
# Ends the schedule, unless the machine has got it again under another name. The backups stay in their repository.
begin 'end the schedule of backups'
# shellcheck disable=SC1091 # written by write-settings.sh
if [ ! -e "$folder/settings" ] || [ "$(. "$folder/settings" && printf %s "$MACHINE")" = "$MACHINE" ]; then
  if [ -e "$units/swarm-backup.timer" ]; then
    systemctl disable --quiet --now swarm-backup.timer
    rm -f "$units"/swarm-backup{.timer,.service,-resume.service}
    systemctl daemon-reload
  fi
  rm -rf "$folder" "$program" /var/lib/pulumi-swarm/backup/{due,result,running,noted,fingerprints,saved-unused,project.tar*}
fi
