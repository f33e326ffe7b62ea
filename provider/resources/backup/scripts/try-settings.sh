# shellcheck shell=bash
# Opens the repository with new settings, and leaves the installed ones alone. PROGRAM: contents of its file. STEP: its command.
# OWNER_PASSWORD: for add_key.
begin 'opening the repository of its backups'
trap 'rm -rf "$folder.new"' EXIT
write_settings "$folder.new"
printf '%s\n' "$PROGRAM" >"$folder.new/program"
if ! OWNER_PASSWORD=$OWNER_PASSWORD SWARM_BACKUP_SETTINGS=$folder.new bash "$folder.new/program" "$STEP" 2>"$folder.new/messages"; then
  stop "$(sed '/^  fix: /d' "$folder.new/messages" | tail -n 1)" "$(sed -n 's/^  fix: //p' "$folder.new/messages")"
fi
