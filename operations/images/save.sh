# shellcheck shell=bash
# Prints the image IMAGE as a compressed archive for `docker load`, without its lowest LEFT_OUT layers.
set -euo pipefail
if [ "$LEFT_OUT" = 0 ]; then
  docker save "$IMAGE" | gzip -1
  exit
fi

# Docker's own folder is on the disk for images, and the engine empties it when it starts.
work=$(mktemp -d -p "$(docker info --format '{{.DockerRootDir}}')/tmp" 2>/dev/null || mktemp -d -p /var/tmp)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT PIPE TERM
cd "$work"
docker save "$IMAGE" | tar -xf -

# An image may have a layer twice, as one file or as a link to it.
mapfile -t layers < <(sed 's/.*"Layers":\[\([^]]*\)\].*/\1\n/' manifest.json | tr -d '"' | tr , '\n' | grep . | xargs realpath)
needed=$(printf '%s\n' "${layers[@]:LEFT_OUT}")
for layer in "${layers[@]:0:LEFT_OUT}"; do
  [[ $needed == *"$layer"* ]] || rm -f "$layer"
done
tar -cf - -- * | gzip -1
