# shellcheck shell=bash
# Opens or creates the repository with new settings, and leaves the installed ones alone. PROGRAM: contents of its file.
begin 'opening the repository of its backups'
trap 'rm -rf "$folder.new"' EXIT
write_settings "$folder.new"
printf '%s\n' "$PROGRAM" >"$folder.new/program"
if ! SWARM_BACKUP_SETTINGS=$folder.new bash "$folder.new/program" prepare 2>"$folder.new/messages"; then
  stop "$(sed '/^  fix: /d' "$folder.new/messages" | tail -n 1)" "$(sed -n 's/^  fix: //p' "$folder.new/messages")"
fi
