# shellcheck shell=bash
found=''
if command -v curl >/dev/null && [ -x "$program" ] && systemctl is-enabled --quiet "$unit.timer" 2>/dev/null &&
  systemctl is-active --quiet "$unit.timer"; then
  found=$(contents "$program" && contents "$units/$unit.service" && contents "$units/$unit.timer")
fi
for zone in $TIME_ZONES; do [ -f "/usr/share/zoneinfo/$zone" ] || found=''; done
show_setting schedules "$(digest timer "$found")" "$(digest timer "$(printf '%s\n' "$PROGRAM" "$SERVICE" "$TIMER")")"
