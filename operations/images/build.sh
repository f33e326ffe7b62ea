# shellcheck shell=bash
# Builds the context in FOLDER; the parameters are options of `docker build`.
#   DOCKERFILE, RULES: the texts of the Dockerfile and of its ignore file, which needn't be in the context.
#   BUILDKIT: 1 or 0.
#   LOGINS: the text of a config.json to use in place of the user's; empty to use the user's.
#   SECRETS: a line for each, with its id and its content in base64. Logins and secrets are only in memory, during the build.
#   BASES: images that the engine pulls before the build. PULL: not empty to pull those that the machine has.
set -euo pipefail
exec 2>&1
umask 077
private=$(mktemp -d /dev/shm/pulumi-swarm-build.XXXXXX)
trap 'rm -rf "$private"' EXIT
trap 'exit 1' HUP INT PIPE TERM

if [ -n "$LOGINS" ]; then
  mkdir "$private/docker"
  # Plugins, contexts and certificates stay those of the user.
  for entry in "${DOCKER_CONFIG:-$HOME/.docker}"/*/; do
    [ ! -d "$entry" ] || ln -s "${entry%/}" "$private/docker/"
  done
  printf '%s' "$LOGINS" >"$private/docker/config.json"
  export DOCKER_CONFIG=$private/docker
fi

while read -r id content; do
  [ -n "$id" ] || continue
  printf '%s' "$content" | base64 -d >"$private/secret-$id"
  set -- "$@" "--secret=id=$id,src=$private/secret-$id"
done < <(printf '%s\n' "$SECRETS")

for base in $BASES; do
  { [ -z "$PULL" ] && docker image inspect "$base" >/dev/null 2>&1; } || docker pull --quiet "$base" || [ -z "$PULL" ]
done

printf '%s' "$DOCKERFILE" >"$private/Dockerfile"
printf '%s\n' "$RULES" >"$private/Dockerfile.dockerignore"
cd "$FOLDER"
# An attestation would make the image a list of images, which not every engine can load.
export DOCKER_BUILDKIT=$BUILDKIT BUILDKIT_PROGRESS=plain BUILDX_NO_DEFAULT_ATTESTATIONS=1 BUILDX_GIT_INFO=0
# The older builder would apply .dockerignore even if the Dockerfile has an ignore file of its own.
[ "$BUILDKIT" = 1 ] || printf '%s' "$RULES" | cmp -s - .dockerignore || rm -f .dockerignore
docker build --force-rm --file="$private/Dockerfile" "$@" .
