# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Describes a snapshot by its tags, which ../snapshots.ts reads. Each function prints its tags after a comma.

# size_tags PATH: prints the bytes of the files, which restic lists only since 0.17. If they have holes of more than a
# megabyte, also prints the bytes that they take on the disk.
size_tags() {
  find "$1" -type f -printf '%s %b\n' 2>/dev/null | awk '
    { size += $1; taken += $2 * 512; if ($1 > $2 * 512 + 1000000) has_holes = 1 }
    END { printf ",size:%.0f", size; if (has_holes) printf ",sparse:%.0f", taken }'
}

# image_tags NAME: prints the service and the image of each task that can write to a volume or folder.
image_tags() { writers_of "$1" | sed -En 's/^[^ ]+ ([^ =]+=)/,image:\1/p' | sort --unique | tr -d '\n'; }

# note_lineage FOLDER: records that a volume has the data that its backups continue. The file is beside the volume's files,
# so it is deleted with the volume. Restores and moves (../../volumes/files.sh) write it too.
note_lineage() { [[ $1 != */volumes/*/_data ]] || : >"${1%/*}/pulumi-swarm.saved"; }

# lineage_tags NAME FOLDER: finds out whether a volume was removed and created again since its last backup.
#   marked        it has the marker of a deployment (core/swarm/data/places.ts)
#   follows:<id>  it was created again; `tidy` keeps that snapshot, the last one of the earlier volume
#   recreated     and nobody has agreed to the loss, which would bring the marker back; restores leave the snapshot out
lineage_tags() {
  local list last time marker=${2%/*}/pulumi-swarm.live
  [[ $2 == */volumes/*/_data ]] && ! is_shared "$2" || return 0
  [ ! -e "$marker" ] || printf ,marked
  [ ! -e "${2%/*}/pulumi-swarm.saved" ] || return 0
  list=$(counting_snapshots) || return
  # A replica that has just moved here has its last backup from another machine.
  last=$(grep -F "\"volume:$1\"" <<<"$list" | grep -v '"recreated"' |
    grep -Ff <(echo "\"hostname\":\"$MACHINE\"" && users_of "$1" | sed 's/.*/"live:&"/') | tail -n 1)
  has_lineage "$last" || return 0
  printf ',follows:%s' "$(field short_id <<<"$last")"
  time=$(date --utc --date="@$(($(date --date="$(field time <<<"$last")" +%s) + 1))" +%FT%TZ)
  if [[ $last == *'"marked"'* && ! -e $marker ]]; then
    printf ,recreated
    warn "it was removed and created again, so a restore still takes the backup of $time" \
      "run restore with --volume $1, or agree to the empty start as status says"
  else
    warn 'it was removed and created again, and a restore now takes the new data' \
      "for the earlier data, whose last backup is kept, run restore with --volume $1 --before $time"
  fi
}
