# shellcheck shell=bash
# Installs the program that starts jobs, and its timer. PROGRAM, SERVICE, TIMER: contents of their files. TIME_ZONES:
# lines of names that have to be installed.
begin 'set up schedules'
for zone in $TIME_ZONES; do
  [ -f "/usr/share/zoneinfo/$zone" ] ||
    stop "the time zone $zone is not installed" 'use its current name, update the package tzdata, or install tzdata-legacy'
done
printf '%s\n' "$PROGRAM" | install_file "$program"
chmod 755 "$program"
printf '%s\n' "$SERVICE" | install_file "$units/$unit.service"
printf '%s\n' "$TIMER" | install_file "$units/$unit.timer"
systemctl daemon-reload
systemctl enable --quiet --now "$unit.timer"
