# shellcheck shell=sh
# Removes the images that are its parameters. Swarm keeps the containers of ended tasks, and Docker keeps their images
# with them, so those containers go first, with their unnamed volumes as when swarm removes them. Docker refuses to remove
# an image that another container uses.
ended=$(docker ps --all --no-trunc --filter label=com.docker.swarm.task.id --filter status=exited --filter status=created \
  --format '{{.Image}} {{.ID}}')
for image; do
  printf '%s\n' "$ended" | awk -v image="$image" '$1 == image { print $2 }' | xargs -r docker rm --volumes
done
docker image rm "$@"
