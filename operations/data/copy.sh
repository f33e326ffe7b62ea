# shellcheck shell=bash
# Copies the files of a volume in two passes; copy.ts connects these functions, and has the rule. The first argument names
# the function to run. Lists have a NUL after each item, as a name may have any other byte. They are stored beside the
# copy, because the original's disk may be full.
set -euo pipefail
export LC_ALL=C

TAR_OPTIONS=(--numeric-owner --xattrs --xattrs-include='*' --acls --sparse)

# A record of a file: type, inode and ctime, size and mtime, path. Programs can set a file's mtime, but not its ctime.
RECORD='%y %D:%i,%C@ %s,%T@ %p\0'

# A second write within one tick of the file system's clock leaves the ctime as it is. The longest tick is a second.
SETTLE_SECONDS=2

# enter_copy COPY: no volume has a plus in its name.
enter_copy() {
  LISTS=$1+lists
  export TMPDIR=$LISTS
  cd -- "$1"
}

# fields LIST: prints these fields of the records on the input, sorted.
fields() { cut -z -d ' ' -f "$1" | sort -z; }

# in_both LIST, not_in LIST: filter the input. Both lists are sorted.
in_both() { comm -z -12 - "$1"; }
not_in() { comm -z -23 - "$1"; }

archive() { tar --create --format=posix "${TAR_OPTIONS[@]}" --file - "$@"; }

hash_listed() { xargs -0 --no-run-if-empty sha256sum --zero; }

# The first pass, while services write to the original

# list_settled FOLDER: prints the records of the files whose next change is certain to change their record.
list_settled() {
  local before
  cd -- "$1"
  # Others, such as tmpfs, may leave the ctime as it is after a write through mmap. ext4 is printed as ext2/ext3.
  [[ $(stat --file-system --format=%T .) =~ ^(ext2/ext3|xfs|btrfs)$ ]] || return 0
  before=$(($(date +%s) - SETTLE_SECONDS))
  # Through mmap, only the first write to a clean page sets the ctime. This makes all pages clean.
  sync --file-system .
  # tar only keeps a hard link if it sends all its names together. find fails if a file is deleted meanwhile.
  find . -xdev -type f -links 1 ! -newerct "@$before" -printf "$RECORD" 2>/dev/null || true
}

# note_settled COPY: creates the empty copy, stores the output of `list_settled`, and prints `found` if there is any.
note_settled() {
  mkdir -- "$1" "$1+lists"
  enter_copy "$1"
  : >"$LISTS/verified"
  sort -z >"$LISTS/settled"
  [ ! -s "$LISTS/settled" ] || echo found
}

# pack_running FOLDER: tar ends with 1 if files change meanwhile. The second pass sends those again.
pack_running() { archive --ignore-failed-read --warning=none --directory "$1" . || [ $? = 1 ]; }

# hash_all FOLDER: leaves out the files that it can't read, so the second pass sends them.
hash_all() {
  cd -- "$1"
  { find . -type f -print0 | hash_listed; } 2>/dev/null || true
}

# note_verified COPY: reads the original's `hash_all`, and stores the paths of the files that are equal in the copy.
note_verified() {
  enter_copy "$1"
  # Now, so that little is left to write while the services are stopped.
  sync --file-system .
  # A hash and two spaces come before the path.
  sort -z | in_both <(hash_all . | sort -z) | cut -z -b 67- | sort -z >"$LISTS/equal"
  # If folders changed places for a while, tar and the hash have read another file than the one of the record.
  fields 3- <"$LISTS/settled" | in_both <(find . -type f -printf "$RECORD" | fields 3-) | fields 2- |
    in_both "$LISTS/equal" >"$LISTS/verified"
}

# The second pass, while nothing writes to the original

# list_all FOLDER: sockets can't be copied.
list_all() {
  cd -- "$1"
  find . ! -type s -printf "$RECORD"
}

# prune COPY: reads the original's `list_all`. Deletes all that is outdated in the copy, and prints the paths to send.
# Those include all folders, as new files change their times.
prune() {
  enter_copy "$1"
  sort -z >"$LISTS/all"
  in_both "$LISTS/settled" <"$LISTS/all" | fields 4- | in_both "$LISTS/verified" | sed -z 's/^/f /' >"$LISTS/unchanged"
  fields 1,4- <"$LISTS/all" | not_in "$LISTS/unchanged" >"$LISTS/to-send"
  sed -z -n '/^d /p' "$LISTS/to-send" | sort -z - "$LISTS/unchanged" >"$LISTS/to-keep"
  # The paths are the copy's own: one of the original could lead through a symbolic link here.
  find . -printf '%y %p\0' | sort -z | not_in "$LISTS/to-keep" | fields 2- | xargs -0 rm -rf --
  fields 2- <"$LISTS/to-send"
}

# pack_listed FOLDER: reads the paths.
pack_listed() { archive --directory "$1" --no-recursion --null --no-unquote --files-from -; }

# sent_files COPY: prints the paths of the regular files that the second pass has sent.
sent_files() {
  enter_copy "$1"
  sed -z -n 's/^f //p' "$LISTS/to-send"
}

# digest_listed FOLDER: prints a hash of all names, types, owners, modes and links, and of the contents of the files whose
# paths it reads.
digest_listed() {
  cd -- "$1"
  {
    # Only the hashes: GNU and uutils print names differently that aren't UTF-8.
    hash_listed | cut -z -b -64
    find . ! -type s -printf '%p\t%y %U:%G %m %l\0' | sort -z
    folder_attributes
  } | sha256sum
}

# folder_attributes: lists the extended attributes of all folders. tar doesn't remove any from a folder that exists.
folder_attributes() {
  local options=(--xattrs --xattrs-include='user.*' --xattrs-include='trusted.*' --file -)
  find . -type d -print0 | tar --create "${options[@]}" --no-recursion --null --no-unquote --files-from - |
    tar --list --verbose --verbose "${options[@]}" | sed -n '/^  x: /p' | sort
}

# digest_sent COPY
digest_sent() { sent_files "$1" | digest_listed "$1"; }

# digest FOLDER: as `digest_listed`, with the contents of all files.
digest() { (cd -- "$1" && find . -type f -print0) | sort -z | digest_listed "$1"; }

# unpack COPY: for both passes.
unpack() {
  enter_copy "$1"
  tar --extract --same-owner --same-permissions --ignore-zeros --delay-directory-restore "${TAR_OPTIONS[@]}" --file -
}

"$@"
