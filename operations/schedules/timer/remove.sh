# shellcheck shell=bash
begin 'remove the timer of schedules'
if [ -e "$units/$unit.timer" ]; then
  systemctl disable --quiet --now "$unit.timer"
  systemctl kill --quiet "$unit.service" 2>/dev/null || true
fi
# The removal of a guest runs this for all its stacks, and most have no schedule.
if [ -e "$units/$unit.timer" ] || [ -e "$units/$unit.service" ] || [ -e "$program" ]; then
  rm -f "$units/$unit".{timer,service} "$program"
  systemctl daemon-reload
  systemctl reset-failed "$unit.service" 2>/dev/null || true
fi
