# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Finds out what was written to a folder while restic read it, from a list of its files before and after. This sees any
# writer, whether it is a new task, a foreign container or a program of the node, and needs no clock.

LISTS=$state/lists

# list_files FOLDER before|after: each line has the ctime, size, inode, type and path of a file. The kernel sets the
# ctime at each write, and no program can set it back.
list_files() {
  # Files may vanish meanwhile. The first list of a folder is also kept as `first`.
  { find "$1" -path "${REPOSITORY_FOLDER:-.}" -prune -o -printf '%C@ %s %i %y %p\0' 2>/dev/null || true; } |
    tr '\n\0' '?\n' >"$LISTS/$2" && { [ -e "$LISTS/first" ] || cp "$LISTS/$2" "$LISTS/first"; }
}

is_unchanged() { cmp --silent "$LISTS/before" "$LISTS/after"; }

# differing_lines: prints the lines that are in only one of the two lists.
differing_lines() { sort --temporary-directory="$LISTS" "$LISTS/before" "$LISTS/after" | uniq --unique; }

# changed_paths: prints all that was added, removed or changed; files come before folders.
changed_paths() { differing_lines | cut -d ' ' -f 4- | sort --reverse --unique | cut -d ' ' -f 2-; }

# rewritten_paths: prints the files that were changed in place, as a database does, or whose folder was moved, so that
# restic may have missed them. Leaves out logs, and files that are newer than the first list, such as running uploads.
rewritten_paths() {
  # A moved file keeps its ctime, size and inode. A rewritten one keeps its inode and path.
  awk '{ version = $1 " " $2 " " $3; file = $0; sub(/^[^ ]+ [^ ]+ /, "", file) }
    list == "first" { first_inodes[$3]; first_files[file] }
    list == "differing" { differs[$0] }
    list == "before" && $4 == "f" && ($0 in differs) && !/\.log$/ {
      if ($3 in first_inodes) versions[version]
      if (file in first_files) files[file]
    }
    list == "after" && ((version in versions) || (file in files)) { sub(/^[^ ]+ f /, "", file); print file }' \
    list=first "$LISTS/first" list=differing <(differing_lines) list=before "$LISTS/before" list=after "$LISTS/after"
}

# read_changes_again: makes the next snapshot read the changed files, by setting their access time, which also sets their
# ctime. restic skips a file whose ctime it knows, but the last write may have left that as it was: if it went to a mapped
# page, or came within the same tick of the kernel's clock.
read_changes_again() { changed_paths | xargs --no-run-if-empty --delimiter='\n' touch -a --no-create --no-dereference; } 2>/dev/null
