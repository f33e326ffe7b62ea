# shellcheck shell=bash
# missing-paths.sh <path>...: prints each path that certainly doesn't exist. An NFS server that is down never answers.
export LC_ALL=C
for path; do
  [[ $(timeout --signal=KILL 3 stat --dereference --format=exists -- "$path" 2>&1) != *'No such file'* ]] || printf '%s\n' "$path"
done
