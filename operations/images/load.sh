# shellcheck shell=sh
# Loads the image $1 from standard input, which leaves out its lowest $2 layers. An engine that keeps its images in
# containerd reports success even if layers are missing or can't be unpacked, so the image is checked, and removed then.
trap '' HUP PIPE

# containerd may have a layer unpacked, but not in the compressed form that this image names. The image would run, but
# could not be passed on: `docker save` then leaves out all layers, and what remains is far below a megabyte.
has_layers() {
  [ "$2" = 0 ] || [ "$(docker save "$1" | head -c 1000000 | wc -c)" -eq 1000000 ]
}

is_usable() {
  docker info --format '{{.DriverStatus}}' | grep -q io.containerd.snapshotter || return 0
  has_layers "$@" && container=$(docker create --pull never --network none "$1" -) && docker rm --volumes "$container"
}

printed=$({ docker load --quiet && is_usable "$@"; } 2>&1) && exit
docker image rm "$1" >/dev/null 2>&1
printf '%s\n' "$printed"
exit 1
