# shellcheck shell=bash
# Checks the user's engine, and builds the image of the machines on it.

IMAGE=pulumi-swarm-machine:$(cat "$HERE"/image/* | cksum | cut -d' ' -f1)
GET_DOCKER='Docker Engine or Docker Desktop: https://docs.docker.com/get-started/get-docker/'

# require_engine: fails unless Docker answers on this computer.
require_engine() {
  local answer host
  command -v docker >/dev/null || fail 'containers as machines need Docker, which is not installed' "install $GET_DOCKER"
  host=${DOCKER_HOST:-$(docker context inspect --format '{{.Endpoints.docker.Host}}' 2>/dev/null || true)}
  case $host in
    '' | unix://* | tcp://127.0.0.1:* | tcp://localhost:*) ;;
    *) fail "docker uses the engine at $host, whose ports would open on another computer" \
      'unset DOCKER_HOST, or run: docker context use default' ;;
  esac
  answer=$(docker version 2>&1) || fail "docker reaches no engine: $(tail -n 1 <<<"$answer")" \
    'start Docker; on Linux, your user has to be in the group docker'
  case $answer in
    *Podman*) fail 'the engine is Podman, but containers as machines need Docker' "use $GET_DOCKER" ;;
  esac
}

# require_swarm_support: fails unless a swarm can run in the engine's containers. Preflight checks the rarer features.
require_swarm_support() {
  local base ipvs
  case $(docker info --format '{{.SecurityOptions}}') in
    *name=rootless* | *name=userns*)
      fail "the engine is rootless or remaps users, so its containers can't create overlay networks" \
        'use an engine that runs as root, without userns-remap: docker context use default'
      ;;
  esac
  # Only a container sees the engine's kernel, which may be that of a virtual machine.
  base=$(sed -n 's/^FROM //p' "$HERE/image/Dockerfile")
  ipvs=$(docker run --rm --network none --volume /lib/modules:/lib/modules:ro "$base" sh -c \
    '[ -e /proc/net/ip_vs ] || grep -qs /ip_vs.ko "/lib/modules/$(uname -r)/modules.dep" || echo missing') ||
    fail "the engine can't run $base, see above" "run this again when this works: docker run --rm $base"
  [ "$ipvs" != missing ] || fail "the engine's kernel has no IPVS (module ip_vs), which the routing mesh of a swarm needs" \
    "install the modules of the running kernel, or boot your distribution's standard kernel"
  [ "$(docker info --format '{{.CgroupVersion}}')" = 2 ] ||
    fail "the engine has version 1 of control groups, but the machines' systemd needs version 2" "$(cgroup_fix)"
}

# WSL mounts the control groups itself, whatever systemd is told (microsoft/WSL, issue 6662).
cgroup_fix() {
  case $(docker info --format '{{.KernelVersion}}') in
    *[Mm]icrosoft*) echo 'run wsl --update, or set kernelCommandLine = cgroup_no_v1=all in .wslconfig' ;;
    *) echo 'boot its kernel with systemd.unified_cgroup_hierarchy=1' ;;
  esac
}

provide_image() {
  local log
  if docker image inspect "$IMAGE" >/dev/null 2>&1; then return; fi
  echo "building the image $IMAGE, once" >&2
  # The builder that the user has chosen may keep its results to itself; that of the context is the engine's own.
  log=$(BUILDX_BUILDER=$(docker context show) docker build --force-rm --tag "$IMAGE" "$HERE/image" 2>&1) ||
    fail "the image of the machines could not be built:"$'\n'"$(tail -n 15 <<<"$log")" \
      "check that containers reach Debian's packages, then run this again"
}

# Machines don't work under the emulation of another processor.
unset DOCKER_DEFAULT_PLATFORM
