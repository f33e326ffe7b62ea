# shellcheck shell=bash
# Inspects and moves the files of volumes within a machine. The first argument names the function to run.
set -euo pipefail
export LC_ALL=C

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

# empty FOLDER: deletes all that is in it. The folder keeps its owner and mode.
empty() { find -H "$1" -xdev -mindepth 1 -delete; }

# folder_beside FOLDER: creates a folder for replaced files, and prints its path.
folder_beside() { mktemp --directory -- "$1.before-move-$(date +%Y%m%d-%H%M%S).XXX"; }

# place COPY FOLDER: replaces the folder of a volume by the copy. If it had files, keeps them and prints where.
place() {
  local kept
  if [ -d "$2" ] && [ -n "$(ls -A -- "$2")" ]; then
    kept=$(folder_beside "$2")
    mv -T -- "$2" "$kept"
    printf '%s\n' "$kept"
  fi
  mv -T -- "$1" "$2"
  # Otherwise a backup would take the volume for one that has lost its data: see ../backup/program/tags.sh.
  [[ $2 != */volumes/*/_data ]] || : >"${2%/*}/pulumi-swarm.saved"
  sync --file-system -- "$2"
}

# first_file FOLDER TEST...: empty folders don't count, as Docker creates them for mounts.
first_file() { find -H "$1" -type f "${@:2}" -print -quit; }

# inspect PATH REFERENCE ...: prints a line for each pair, with the content of the path and the type of its file system.
# The content is `missing`, `other` (no folder), `empty`, `files`, `unknown`, or `unchanged` if no file has changed since
# the file REFERENCE was written. REFERENCE may be empty.
inspect() {
  local type
  while [ $# -gt 0 ]; do
    # An NFS server that is down never answers.
    if type=$(timeout --signal=KILL 3 stat --file-system --format=%T -- "$1" 2>&1); then
      echo "$(content_of "$1" "$2" 2>/dev/null || echo unknown) $type"
    elif [[ $type == *'No such file'* ]]; then
      echo missing
    else
      echo unknown
    fi
    shift 2
  done
}

# content_of PATH REFERENCE
content_of() {
  local file
  [ -d "$1" ] || { echo other && return; }
  file=$(first_file "$1") || return
  [ -n "$file" ] || { echo empty && return; }
  [ ! -e "$2" ] || file=$(first_file "$1" -cnewer "$2") || return
  if [ -n "$file" ]; then echo files; else echo unchanged; fi
}

# start_times FOLDER...: prints for each folder of a container when Docker has started it, or `never` or `deleted`.
start_times() {
  local folder
  for folder; do
    if [ -e "$folder/hostname" ]; then
      find "$folder/hostname" -printf '%T@\n'
    elif [ -d "$folder" ]; then
      echo never
    else
      echo deleted
    fi
  done
}

# changed_since TIME PATH...: prints `changed` or `unchanged`. Programs can set a file's mtime, but not its ctime. For a folder
# the mtime counts, which shows deleted files: entrypoints set the folder's mode at each start, as that of PostgreSQL does.
changed_since() {
  local path found
  for path in "${@:2}"; do
    found=$(find -H "$path" \( -type d -newermt "@$1" -o ! -type d -newerct "@$1" \) -printf found -quit)
    [ -z "$found" ] || { echo changed && return; }
  done
  echo unchanged
}

# mark FILE...: creates empty files. Writes through no link, as a container may have written to the folder.
mark() {
  local file
  for file in "$@"; do [ -e "$file" ] || (set -o noclobber && : >"$file"); done
  sync -- "$@" "${@%/*}"
}

# write_notes FOLDER NAME TEXT ...: replaces a file for each pair, at once, as a backup may be reading it. An empty TEXT
# removes the file.
write_notes() {
  local folder=$1
  shift
  while [ $# -gt 0 ]; do
    if [ -n "$2" ]; then
      mkdir --parents -- "$folder"
      # The commands in a note may have passwords.
      (umask 077 && printf '%s\n' "$2" >"$folder/.$1.$$")
      sync -- "$folder/.$1.$$"
      mv -T -- "$folder/.$1.$$" "$folder/$1"
    else
      rm -f -- "$folder/$1"
    fi
    shift 2
  done
}

# replace_notes FOLDER TIME NAME TEXT ...: as `write_notes`, and removes all other files that were written after TIME.
replace_notes() {
  local index others=()
  write_notes "$1" "${@:3}"
  for ((index = 3; index < $#; index += 2)); do others+=(! -name "${!index}"); done
  [ ! -d "$1" ] || find "$1" -type f ! -name '.*' -newermt "$2" "${others[@]}" -delete
}

# mark_within ROOT FILE: as `mark`, for a file whose folder a container can replace by a link. Enters the folder before
# it checks it, so that a later link changes nothing.
mark_within() {
  local root
  root=$(realpath --canonicalize-existing -- "$1")
  cd -P -- "${2%/*}/"
  [[ $(realpath .)/ == "${root%/}"/* ]] || { echo "a symbolic link leads out of $1" >&2 && return 1; }
  mark "./${2##*/}"
}

# set_aside FOLDER BESIDE: renames a folder of Docker's disk, leaves an empty one, and prints the new path.
set_aside() {
  local kept
  kept=$(folder_beside "$2")
  mv -T -- "$1" "$kept"
  mkdir -- "$1"
  printf '%s\n' "$kept"
}

# take FROM BASE SUBPATH: moves the files of FROM to SUBPATH of BASE; SUBPATH may be empty. If files are there already,
# keeps them beside BASE, and prints where. Within one file system, this is a rename, which a running container follows.
take() {
  local target kept
  target=$(path_within "$2" "$3")
  mkdir --parents -- "$target"
  if [ -n "$(find "$target" ! -type d -print -quit)" ]; then
    kept=$(folder_beside "$2")
    find "$target" -mindepth 1 -maxdepth 1 -exec mv --target-directory="$kept" -- {} +
    printf '%s\n' "$kept"
  fi
  find "$target" -mindepth 1 -type d -delete
  if [ "$(findmnt --output TARGET --target "$1")" = "$(findmnt --output TARGET --target "$target")" ]; then
    mv -T -- "$1" "$target"
  else
    cp --archive -T -- "$1" "$target"
    sync --file-system -- "$target"
    # A half-deleted original must not look like files that are still to be moved.
    mv -T -- "$1" "$1.copied"
  fi
  mkdir -- "$1"
  discard "$1.copied"
  sync -- "${target%/*}/"
}

# seed FROM BASE SUBPATH: as `take`, but does nothing if files are there already.
seed() { [ -n "$(first_file "$2/$3" 2>/dev/null)" ] || take "$@"; }

# give FOLDER CONTAINER USER: makes USER, as in a compose file, the owner of all files, and prints the ids. Does nothing if
# USER has the folder already, or the container doesn't know the name.
give() {
  local user=${3%%:*} group='' entry=''
  [[ $3 != *:* ]] || group=${3#*:}
  [[ $3 =~ ^[0-9]+:[0-9]+$ ]] || entry=$(ids_in "$2" passwd "$user")
  [[ $user =~ ^[0-9]+$ ]] || user=${entry%:*}
  [[ $group =~ ^[0-9]*$ ]] || group=$(ids_in "$2" group "$group" | cut -d : -f 1)
  group=${group:-${entry#*:}}
  [[ $user:$group =~ ^[0-9]+:[0-9]*$ && $(stat --format=%u -- "$1") != "$user" ]] || return 0
  chown --recursive --no-dereference -- "+$user:+${group:-0}" "$1"
  echo "$user:${group:-0}"
}

# ids_in CONTAINER FILE NAME: prints the third and fourth field for a name or number in a file of the container's /etc.
ids_in() {
  { docker cp --follow-link "$1:/etc/$2" - | tar --extract --to-stdout || true; } 2>/dev/null |
    awk -F : -v name="$3" '($1 == name || $3 == name) && !found++ { print $3 ":" $4 }'
}

# path_within BASE SUBPATH: prints the path. Refuses a link in SUBPATH, by which a container could lead to any folder.
path_within() {
  local path
  path=$(realpath --canonicalize-existing -- "$1")${2:+/$2} || return
  [ "$(realpath --canonicalize-missing -- "$path")" = "$path" ] || { echo "$path is a symbolic link" >&2 && return 1; }
  printf '%s\n' "$path"
}

"$@"
