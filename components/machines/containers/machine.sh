# shellcheck shell=bash
# A machine: a privileged container, with Docker's data in volumes. Labels keep its address and its port for SSH.

BOOT_SECONDS=180
# An engine that has to kill a machine while it stops may fail to start it again. systemd gives the engine 90 s.
STOP_SECONDS=80

machine_up() {
  local name=$GROUP-${MACHINE:?} host_key error attempts=10
  host_key=$(cat)
  provide_image
  while :; do
    docker container inspect "$name" >/dev/null 2>&1 || create_machine "$name"
    has_run "$name" || copy_keys "$name" "$host_key"
    if error=$(docker start "$name" 2>&1); then break; fi
    # Only a start shows whether the address and the port are free. A machine that has never run can take others.
    attempts=$((attempts - 1))
    if ! is_in_use "$error" || has_run "$name" || [ "$attempts" = 0 ]; then
      fail "the container $name doesn't start: $error" 'correct that, then run this again'
    fi
    docker rm "$name" >/dev/null
  done
  wait_for_ssh "$name"
  echo "$(label_of "$name" address) $(label_of "$name" ssh-port) $(docker container inspect --format '{{.Id}}' "$name")"
}

machine_down() { remove_labelled --filter "label=$GROUP_LABEL" --filter "label=pulumi-swarm.machine=${MACHINE:?}"; }

label_of() { docker container inspect --format "{{index .Config.Labels \"pulumi-swarm.$2\"}}" "$1"; }

has_run() { [ "$(docker container inspect --format '{{.State.Status}}' "$1")" != created ]; }

create_machine() {
  local label=pulumi-swarm.machine=$MACHINE subnet address volume
  # A port of Docker's choice would change at each start. These are below the ports of outgoing connections.
  local port=$((22000 + RANDOM % 1000))
  subnet=$(subnet_of "$GROUP")
  address=$(free_address "$subnet")
  volume=type=volume,volume-label=$GROUP_LABEL,volume-label=$label
  docker create --name "$1" --hostname "$MACHINE" \
    --label "$GROUP_LABEL" --label "$label" --label "pulumi-swarm.address=$address" --label "pulumi-swarm.ssh-port=$port" \
    --network "$GROUP" --network-alias "$ANY_MACHINE" --ip "$address" --env "NAME_SERVER=$subnet.2" \
    --publish "127.0.0.1:$port:22" \
    --privileged --cgroupns private --init=false --tty \
    --stop-signal SIGRTMIN+3 --stop-timeout "$STOP_SECONDS" --restart on-failure \
    --tmpfs /run:exec,mode=755 --volume /lib/modules:/lib/modules:ro \
    --mount "$volume,source=$1.docker,target=/var/lib/docker" \
    --mount "$volume,source=$1.containerd,target=/var/lib/containerd" \
    "$IMAGE" >/dev/null
}

# free_address SUBNET: chooses at random, as other machines are being created at the same time.
free_address() {
  local taken number free=()
  taken=$(list_containers --all --format '{{.Label "pulumi-swarm.address"}}' | tr '\n' ' ')
  for number in {10..127}; do
    [[ " $taken" == *" $1.$number "* ]] || free+=("$1.$number")
  done
  [ ${#free[@]} -gt 0 ] || fail "the network $GROUP has no address left for $MACHINE" 'use fewer nodes'
  echo "${free[RANDOM % ${#free[@]}]}"
}

# copy_keys CONTAINER HOST_KEY: as a variable of the container, the key would show in `docker inspect`.
copy_keys() (
  umask 077
  folder=$(mktemp -d "${TMPDIR:-/tmp}/machine.XXXXXX")
  trap 'rm -rf "$folder"' EXIT
  mkdir "$folder/machine"
  printf '%s\n' "$2" >"$folder/machine/host-key"
  printf '%s\n' "${LOGIN_KEY:?}" >"$folder/machine/root.pub"
  # Ubuntu's snap of Docker can read neither /tmp nor hidden folders. macOS would add attributes that Linux refuses.
  COPYFILE_DISABLE=1 tar -cf - --no-xattrs -C "$folder" machine | docker cp - "$1:/etc/ssh" >/dev/null
)

# wait_for_ssh CONTAINER: waits for the server's greeting, as Docker accepts connections before the server does.
wait_for_ssh() {
  local port deadline=$((SECONDS + BOOT_SECONDS))
  port=$(label_of "$1" ssh-port)
  until (read -r -t 5 <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do
    [ "$SECONDS" -lt "$deadline" ] ||
      fail "the container $1 doesn't answer SSH at 127.0.0.1:$port after $BOOT_SECONDS s" "see why: docker logs $1"
    sleep 0.5
  done
}

start_stopped() {
  local stopped machines name error
  for name in ${MACHINES:-}; do
    docker container inspect "$GROUP-$name" >/dev/null 2>&1 ||
      printf 'warning: the container of %s was removed, so the node stays down\n  fix: %s\n' "$name" \
        "to get a new node, give it another name under nodes; or begin again with down and up" >&2
  done
  stopped=$(list_containers --filter status=exited)
  for name in $stopped; do
    error=$(docker start "$name" 2>&1) || echo "warning: the container $name doesn't start: $error" >&2
  done
  # After its own restart, the engine may just have started others.
  machines=$(list_containers --filter status=running --filter label=pulumi-swarm.machine)
  for name in $machines; do
    wait_for_ssh "$name"
    grep -Fx "$name" <<<"$stopped" || true
  done
}
