# shellcheck shell=bash
# What the machines of a group share. In its /24 network, the name server has the address 2, machines have 10 to 127, and
# Docker gives the upper half to the containers that forward ports.

# The name under which Docker lists the addresses of all running machines.
ANY_MACHINE=any.machine.internal

group_up() {
  require_swarm_support
  provide_image
  docker network inspect "$GROUP" >/dev/null 2>&1 || create_network
  docker start "$GROUP.dns" >/dev/null 2>&1 ||
    run_helper "$GROUP.dns" --ip "$(subnet_of "$GROUP").2" "$IMAGE" dnsmasq --keep-in-foreground --cache-size=0 --no-hosts
}

group_down() { remove_labelled --filter "label=$GROUP_LABEL"; }

# remove_labelled OPTION...: removes the containers, volumes and networks that the filters choose.
remove_labelled() {
  local ids id
  ids=$(docker ps --all --quiet "$@")
  for id in $ids; do docker rm --force "$id" >/dev/null; done
  ids=$(docker volume ls --quiet "$@")
  for id in $ids; do docker volume rm "$id" >/dev/null; done
  ids=$(docker network ls --quiet "$@")
  for id in $ids; do docker network rm "$id" >/dev/null; done
}

# subnet_of NETWORK: prints the first three numbers of its IPv4 addresses.
subnet_of() {
  docker network inspect --format '{{range .IPAM.Config}}{{println .Subnet}}{{end}}' "$1" | grep -F . | cut -d. -f1-3
}

# Nodes need fixed addresses, which Docker only allows in a subnet that was given. A trial network finds a free one.
create_network() {
  local trial=$GROUP.trial option=com.docker.network.driver.mtu subnet mtu
  docker network inspect "$trial" >/dev/null 2>&1 || docker network create --label "$GROUP_LABEL" "$trial" >/dev/null
  subnet=$(subnet_of "$trial")
  # The engine's setting `mtu`, as for a VPN, only applies to its default network.
  mtu=$(docker network inspect --format "{{index .Options \"$option\"}}" bridge 2>/dev/null) || mtu=''
  docker network rm "$trial" >/dev/null
  docker network create --label "$GROUP_LABEL" --subnet "$subnet.0/24" --gateway "$subnet.1" --ip-range "$subnet.128/25" \
    --opt "$option=${mtu:-1500}" "$GROUP" >/dev/null
}

# run_helper NAME ARGUMENT...: starts a container without privileges in the group's network. It has nothing to save.
run_helper() {
  docker run --detach --label "$GROUP_LABEL" --network "$GROUP" --restart unless-stopped --stop-signal KILL \
    --name "$@" >/dev/null
}

# Docker can't add a port to a container, so each port has a container of its own.
forward_ports() {
  local label=pulumi-swarm.forward pair existing
  provide_image
  existing=$(list_containers --all --filter "label=$label" --format "{{.Label \"$label\"}}")
  for pair in $existing; do
    [[ " ${FORWARDED_PORTS:-} " == *" $pair "* ]] || docker rm --force "$GROUP.port-${pair%:*}" >/dev/null
  done
  for pair in ${FORWARDED_PORTS:-}; do
    grep -qx "$pair" <<<"$existing" || forward_port "${pair%:*}" "${pair#*:}" "$label=$pair"
  done
}

# forward_port LOCAL PUBLISHED LABEL: socat tries one machine after the other, so a port in host mode works too.
forward_port() {
  local name=$GROUP.port-$1 error
  if error=$(run_helper "$name" --label "$3" --publish "127.0.0.1:$1:$2" "$IMAGE" socat -t 60 \
    "TCP4-LISTEN:$2,fork,reuseaddr,backlog=1024,nodelay" "TCP4:$ANY_MACHINE:$2,connect-timeout=2,nodelay" 2>&1); then
    return
  fi
  docker rm --force "$name" >/dev/null 2>&1 || true
  is_in_use "$error" || fail "port $1 of 127.0.0.1 can't be opened: $error" 'correct that, then run this again'
  fail "port $1 of 127.0.0.1 is in use by $(user_of_port "$1")" \
    "stop that, or move this environment's ports: with machines.portOffset: $(($1 - $2 + 10000)), port $2 opens at $(($1 + 10000))"
}

user_of_port() {
  docker ps --format '{{.Names}} {{.Ports}}' |
    awk -v port=":$1->" 'index($0, port) { user = "the container " $1 } END { print (user ? user : "another program") }'
}
