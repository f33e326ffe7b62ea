# shellcheck shell=sh disable=SC2154 # contexts.sh comes first
# Prints the folder with the copy NAME of a build context, then the digests of its files, then each entry with its type,
# permissions and path, and the target of a link. Each of these ends with NUL. Copies that no build has used for 30
# days are removed.
set -eu
umask 077
export LC_ALL=C
copy=$copies/$NAME
if [ ! -d "$copy" ]; then
  (umask 022 && mkdir -p "${copies%/*}")
  mkdir -p "$copy"
fi
cd "$copy"
# The digests of the last run count for the files that have the same stamp as then: ctime, inode and size.
if [ ! -s "$copy.stamps" ] || [ ! -s "$copy.digests" ]; then
  : >"$copy.stamps"
  : >"$copy.digests"
fi
touch . "$copy.stamps" "$copy.digests"
find "$copies" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -rf {} +
: >"$copy.changed"
printf '%s\0' "$copy"
# Without pipes, in which sh would overlook a failure, and so take a changed file for unchanged.
if find . -mindepth 1 -fprintf "$copy.entries" '%y %m %P\0%l\0' -type f -fprintf "$copy.next" '%C@/%i/%s %p\0' &&
  sort -z -o "$copy.next" "$copy.next" &&
  comm -z -13 "$copy.stamps" "$copy.next" >"$copy.new" &&
  cut -z -d ' ' -f 2- "$copy.new" >"$copy.paths" &&
  xargs -0r sha256sum -z <"$copy.paths" >"$copy.changed"; then
  # If this is interrupted, the next run reads all files.
  : >"$copy.stamps"
  sort -z -s -u -k 2 -o "$copy.digests" "$copy.changed" "$copy.digests"
  mv "$copy.next" "$copy.stamps"
  cat "$copy.digests" "$copy.entries"
else
  cat "$copy.changed" "$copy.entries"
fi
