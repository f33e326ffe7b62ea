# shellcheck shell=bash
# Copies and compares the files of a volume. The first argument names the function to run.
set -euo pipefail
export LC_ALL=C

TAR_OPTIONS=(--numeric-owner --xattrs --xattrs-include='*' --acls --sparse)

# sizes FOLDER...: prints the bytes that each takes on the disk; an empty line if that is unknown. du also fails if a
# service deletes a file meanwhile, and its sum is still right then.
sizes() {
  local folder
  for folder; do printf '%s\n' "$(du --summarize --block-size=1 -- "$folder" 2>/dev/null | cut -f 1)"; done
}

# kept ROOT: prints the folders in which restores and moves have kept replaced files. ROOT is Docker's.
kept() {
  local folder
  for folder in "$1"/volumes/*/_data.before-{restore,move}-* "$1"/restore/*.before-restore-*; do
    if [ -d "$folder" ] && [ ! -L "$folder" ]; then printf '%s\n' "${folder#"$1"/}"; fi
  done
}

# prepare FOLDER: empties the folder for the copies, and prints the free bytes of its disk.
prepare() {
  discard "$1"
  install --directory --mode 700 -- "$1"
  df --output=avail --block-size=1 -- "$1" | tail -n 1
}

# discard FOLDER
discard() { rm -rf --one-file-system -- "$1"; }

# pack FOLDER
pack() { tar --create --format=posix "${TAR_OPTIONS[@]}" --directory "$1" --file - .; }

# unpack FOLDER
unpack() {
  mkdir -- "$1"
  tar --extract --same-owner --same-permissions --ignore-zeros "${TAR_OPTIONS[@]}" --directory "$1" --file -
}

# digest FOLDER: prints a hash of all names, types, owners, modes, links and contents. Sockets can't be copied.
digest() {
  cd -- "$1"
  {
    find . ! -type s -printf '%p\t%y %U:%G %m %l\0' | sort -z
    find . -type f -print0 | sort -z | xargs -0 --no-run-if-empty sha256sum
  } | sha256sum
}

# place COPY FOLDER: replaces the folder of a volume by the copy. If it had files, keeps them and prints where.
place() {
  local kept
  if [ -d "$2" ] && [ -n "$(ls -A -- "$2")" ]; then
    kept=$(mktemp --directory -- "$2.before-move-$(date +%Y%m%d-%H%M%S).XXX")
    mv -T -- "$2" "$kept"
    printf '%s\n' "$kept"
  fi
  mv -T -- "$1" "$2"
  sync --file-system -- "$2"
}

"$@"
