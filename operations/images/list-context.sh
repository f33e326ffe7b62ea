# shellcheck shell=sh
# Prints the folder with the copy NAME of a build context, then the digests of its files, then each entry with its type,
# permissions and path, and the target of a link. Each of these ends with NUL. Copies that no build has used for 30
# days are removed.
set -eu
umask 077
copies=/var/lib/pulumi-swarm/contexts
[ "$(id -u)" = 0 ] || copies=$HOME/.cache/pulumi-swarm/contexts
(umask 022 && mkdir -p "${copies%/*}")
mkdir -p "$copies/$NAME"
cd "$copies/$NAME"
touch .
find "$copies" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -rf {} +
printf '%s\0' "$copies/$NAME"
find . -type f -exec sha256sum -z {} + || true
find . -mindepth 1 -printf '%y %m %P\0%l\0'
