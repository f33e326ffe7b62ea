# shellcheck shell=bash
# The part of the backup program that knows the snapshots of earlier releases.

# recreate_volume NAME DEFINITION: format 2 saved no definition.
recreate_volume() { if [ -e "$2" ]; then create_volume <"$2"; else docker volume create "$1" >/dev/null; fi; }

# has_lineage SNAPSHOT: releases up to 0.3.0 wrote neither this tag nor the file of note_lineage.
has_lineage() { [[ $1 == *'"size:'* ]]; }

# start_of_inventory LINE: releases up to 0.6.0 wrote no tag `started`, and their only inventory at the start.
start_of_inventory() { tag_values started <<<"$1" || date --date="$(field time <<<"$1")" +%s; }

# reject_incomplete: up to 0.6.0, a snapshot counted unless a note rejected it. A failed backup may still owe that note.
reject_incomplete() {
  [ -s "$state/incomplete" ] || return 0
  leave_note "$ENVIRONMENT,unfinished$(sed 's/^/,rejects:/' "$state/incomplete" | tr -d '\n')" && rm "$state/incomplete"
}

# tidy_old_formats LIST: turns the snapshots that such notes reject into unconfirmed ones, and deletes the notes.
tidy_old_formats() {
  local ids
  mapfile -t ids < <(tag_values rejects <<<"$1")
  if [ ${#ids[@]} -gt 0 ]; then repository tag --set "$UNCONFIRMED" "${ids[@]}" || return; fi
  mapfile -t ids < <(grep '"tags":[^]]*,"unfinished"' <<<"$1" | field short_id)
  [ ${#ids[@]} = 0 ] || repository forget "${ids[@]}"
}
