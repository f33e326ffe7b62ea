# shellcheck shell=bash
found=''
if command -v restic >/dev/null && systemctl is-enabled --quiet swarm-backup.timer 2>/dev/null &&
  systemctl is-active --quiet swarm-backup.timer; then
  found=$(contents "$folder/settings" && contents "$program" && contents "$units/swarm-backup.service" &&
    contents "$units/swarm-backup-resume.service" && contents "$units/swarm-backup.timer" &&
    contents "$folder/key" && contents "$folder/known_hosts")
fi
wanted=$(printf '%s\n' "$SETTINGS" "$PROGRAM" "$SERVICE" "$RESUME_SERVICE" "$TIMER" && {
  [ -z "$SSH_KEY$SSH_HOST_KEY" ] || printf '%s\n' "$SSH_KEY" "${SSH_HOST_KEY:+backup $SSH_HOST_KEY}"
})
show_setting backup "$(digest settings "$found")" "$(digest settings "$wanted")"
