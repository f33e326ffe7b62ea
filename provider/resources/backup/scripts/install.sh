# shellcheck shell=bash
# Installs the program that makes backups, with its settings, and a timer. PROGRAM, SERVICE, RESUME_SERVICE, TIMER:
# contents of their files.
begin 'set up backups'
write_settings "$folder"
printf '%s\n' "$PROGRAM" | install_file "$program"
chmod 755 "$program"
printf '%s\n' "$SERVICE" | install_file "$units/swarm-backup.service"
printf '%s\n' "$RESUME_SERVICE" | install_file "$units/swarm-backup-resume.service"
printf '%s\n' "$TIMER" | install_file "$units/swarm-backup.timer"
systemctl daemon-reload
systemctl enable --quiet swarm-backup.timer
systemctl restart swarm-backup.timer
# New settings don't make up for a backup that is overdue.
due=$(cat /var/lib/pulumi-swarm/backup/due 2>/dev/null || true)
if [ -z "$due" ] || [ "$due" -gt "$(date +%s)" ]; then "$program" plan; fi
