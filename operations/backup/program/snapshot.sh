# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Takes snapshots, and says which of them count. Whether a snapshot is good is only known after restic has stored it. So
# it starts with the tag $UNCONFIRMED in place of the environment's name, and counts once a note confirms it. A backup
# that is cut off anywhere thus leaves nothing that a restore would take.

UNCONFIRMED=unconfirmed:$ENVIRONMENT
# Exit status of restic if it has stored a snapshot without some files.
FILES_MISSING=3

# snapshot CONTAINERS TAGS PATH...: one try to store paths, while the containers, if any, are paused.
snapshot() {
  local backup=(restic backup) status=0
  [ -z "$1" ] || backup=(backup_in_pause "$1" "$3")
  "${backup[@]}" --json --quiet --host "$MACHINE" --tag "$2,format:$FORMAT" ${snapshot_time:+--time "$snapshot_time"} \
    ${REPOSITORY_FOLDER:+--exclude "$REPOSITORY_FOLDER"} -- "${@:3}" >"$scratch/summary" 2>"$scratch/errors" || status=$?
  [ "$status" != "$FILES_MISSING" ] || ! have_only_vanished || return 0
  sed -E 's/^\{.*"item":"(.*)"\}$/\1 could not be read/; s/^\{.*"message":"(.*)"\}$/\1/' "$scratch/errors" >&2
  return "$status"
}

# have_only_vanished: true if the files that restic couldn't read no longer exist. restic 0.18 ignores those by itself.
have_only_vanished() {
  local path paths
  mapfile -t paths < <(sed -En 's/^\{.*"item":"(.*)"\}$/\1/p' "$scratch/errors")
  # %b turns JSON's escapes, such as \u0026, into their characters.
  for path in "${paths[@]}"; do [ ! -e "$(printf %b "$path")" ] || return 1; done
  [ ${#paths[@]} -gt 0 ]
}

# confirm_snapshot: lets the last snapshot count. Changing its own tags would have to wait until no other machine uses the
# repository; `tidy` does that later.
confirm_snapshot() { leave_note "$ENVIRONMENT,confirms:$(field snapshot_id <"$scratch/summary"),format:$FORMAT"; }

# saved_size [COUNT]: prints the size of the last snapshot. COUNT files in it are this program's own.
saved_size() {
  [ "$(field total_files_processed <"$scratch/summary")" -gt "${1:-0}" ] || { echo 'no files' && return; }
  field total_bytes_processed <"$scratch/summary" | numfmt --to=si --suffix=B --round=nearest
}

# snapshot_lines OPTION...: prints the snapshots that the options of restic select, oldest first, as a line of JSON each.
snapshot_lines() { reconnecting restic snapshots --no-lock --json "$@" | sed 's/{"time"/\n&/g'; }

# tag_values KEY: prints the values of the tags KEY:<value> in the lines on standard input.
tag_values() { grep -oP "\"$1:\\K[^\"]+"; }

# unconfirmed_lines LIST [--invert-match]: prints the lines with the tag $UNCONFIRMED that a note confirms, or that none does.
unconfirmed_lines() {
  grep -F "\"$UNCONFIRMED\"" <<<"$1" | grep -F "${@:2}" -f <(tag_values confirms <<<"$1" | sed -E 's/(.{8}).*/"short_id":"\1"/')
}

# counting_snapshots: prints the lines of the snapshots that count.
counting_snapshots() {
  local list
  list=$(snapshot_lines --tag "$ENVIRONMENT" --tag "$UNCONFIRMED") || return
  grep -vxFf <(unconfirmed_lines "$list" --invert-match) <<<"$list" || true
}

# settle_confirmations: gives the confirmed snapshots of all machines the environment's tag, and deletes the notes.
# Rejected snapshots stay for a while, as they may be all there is.
settle_confirmations() {
  local list ids
  list=$(snapshot_lines --tag "$ENVIRONMENT" --tag "$UNCONFIRMED") || return
  mapfile -t ids < <(unconfirmed_lines "$list" | field short_id)
  if [ ${#ids[@]} -gt 0 ]; then repository tag --add "$ENVIRONMENT" --remove "$UNCONFIRMED" "${ids[@]}" || return; fi
  mapfile -t ids < <(grep -F '"confirms:' <<<"$list" | field short_id)
  if [ ${#ids[@]} -gt 0 ]; then repository forget "${ids[@]}" || return; fi
  repository forget --tag "$UNCONFIRMED" --group-by host --keep-within 48h
}
