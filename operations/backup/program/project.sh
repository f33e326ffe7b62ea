# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Saves the encrypted archive of the user's project, which the commands `up` and `backup` send on standard input.

PROJECT=$state/project.tar

# store: for `backup`, which waits for the result.
store() { accept_project && save_project; }

# receive_project: for `up`, which shouldn't wait for the storage. If that fails, the next backup tries again.
receive_project() { accept_project && setsid --fork bash "$0" save_project </dev/null >/dev/null 2>&1; }

accept_project() {
  local part=$PROJECT.$$
  # Standard input also ends when the sender is interrupted. Half an archive must not become the newest backup.
  { cat >"$part" && gzip --test <"$part" && mv "$part" "$PROJECT.new"; } || { rm -f "$part" && return 1; }
}

has_unsaved_project() { [ -e "$PROJECT.new" ] || [ -e "$PROJECT" ]; }

# save_project: stores the archive that was accepted last.
save_project() (
  exec 9>"$PROJECT.lock" && flock 9 || exit
  [ ! -e "$PROJECT.new" ] || mv "$PROJECT.new" "$PROJECT"
  [ -e "$PROJECT" ] || { echo 'just before' && exit; }
  # An archive that has waited must not become newer than one that another machine has stored meanwhile.
  snapshot_time=$(date --reference="$PROJECT" '+%F %T.%N')
  open_repository && require_storage "$PROJECT" &&
    MACHINE=$ENVIRONMENT when_unlocked snapshot '' "$ENVIRONMENT,project$(size_tags "$PROJECT")" "$PROJECT" &&
    rm "$PROJECT" && saved_size
)
