# shellcheck shell=bash
# The lab's network: a namespace with a bridge, without any route in or out. The registry listens on the bridge.

in_network() { nsenter --net="/run/netns/$NAMESPACE" "$@"; }

# answers ADDRESS PORT: returns true if something accepts TCP connections there, inside the lab.
answers() {
  in_network timeout 1 bash -c "exec 3<>/dev/tcp/$1/$2" 2>/dev/null
}

namespace_exists() { ip -n "$NAMESPACE" link show lo >/dev/null 2>&1; }

# namespace_owner: prints the folder of the lab that the namespace belongs to; nothing if it is incomplete or not a
# lab's.
namespace_owner() { (ip -n "$NAMESPACE" link show "$BRIDGE" 2>/dev/null || true) | sed -n 's/^ *alias //p'; }

bridge_address() { ip -n "$NAMESPACE" -4 -oneline address show "$BRIDGE" | awk '{ print $4; exit }'; }

network_is_up() { [ "$(namespace_owner)" = "$LAB_DIR" ] && is_running "$REGISTRY_DIR/server"; }

network_up() {
  require_result "$(programs_path)"
  lock_network
  if ! namespace_exists; then
    check_subnet_free
    namespace_make
  fi
  namespace_is_ours || fail_namespace
  mkdir -p "$MACHINES_DIR"
  finish_bridge
  check_same_subnet
  registry_up
  balance_up
  unlock_network
}

namespace_make() {
  mkdir -p "$LAB_DIR"
  : >"$LAB_DIR/namespace-begun"
  # After a restart of a container, the name can be left without a namespace.
  [ ! -e "/run/netns/$NAMESPACE" ] || ip netns delete "$NAMESPACE"
  (umask 022 && ip netns add "$NAMESPACE")
  say "network $LAB_SUBNET.0/24 in the network namespace $NAMESPACE"
}

# namespace_is_ours: returns true if the namespace is marked as ours, or was created by an interrupted run.
namespace_is_ours() {
  local owner
  owner=$(namespace_owner)
  [ "$owner" = "$LAB_DIR" ] || { [ -z "$owner" ] && [ -f "$LAB_DIR/namespace-begun" ]; }
}

# finish_bridge: configures the bridge. Every step can be repeated; the alias comes last and marks it as complete.
finish_bridge() {
  [ "$(namespace_owner)" != "$LAB_DIR" ] || return 0
  ip -n "$NAMESPACE" link show "$BRIDGE" >/dev/null 2>&1 ||
    ip -n "$NAMESPACE" link add "$BRIDGE" type bridge stp_state 0 forward_delay 0
  in_network sysctl -qw net.ipv4.ip_forward=0 net.ipv6.conf.all.disable_ipv6=1 net.ipv6.conf.default.disable_ipv6=1
  # Without a fixed MAC address, it would change whenever a machine is added or removed.
  ip -n "$NAMESPACE" link set "$BRIDGE" address "$(mac_of "$GATEWAY")"
  ip -n "$NAMESPACE" address replace "$GATEWAY/24" dev "$BRIDGE"
  ip -n "$NAMESPACE" link set lo up
  ip -n "$NAMESPACE" link set "$BRIDGE" up
  ip -n "$NAMESPACE" link set "$BRIDGE" alias "$LAB_DIR"
  rm -f "$LAB_DIR/namespace-begun"
}

# registry_up: starts the registry with a copy of the prepared images, as machines may push others.
registry_up() {
  local image path tries=0
  mkdir -p "$REGISTRY_DIR/storage"
  for image in $(image_names); do
    path=$(image_path "$image")
    [ ! -d "$path" ] || cp -a --update "$path/." "$REGISTRY_DIR/storage"
  done
  is_running "$REGISTRY_DIR/server" && return
  cat >"$REGISTRY_DIR/config.yml" <<YAML
version: 0.1
log: { level: warn, accesslog: { disabled: true } }
storage:
  filesystem: { rootdirectory: $REGISTRY_DIR/storage }
  delete: { enabled: true }
http: { addr: '$GATEWAY:5000' }
YAML
  start_process "$REGISTRY_DIR/server" "$REGISTRY_DIR/log" nsenter --net="/run/netns/$NAMESPACE" \
    env OTEL_TRACES_EXPORTER=none "$(programs_path)/usr/bin/docker-registry" serve "$REGISTRY_DIR/config.yml"
  until answers "$GATEWAY" 5000; do
    tries=$((tries + 1))
    if [ "$tries" -gt 50 ]; then
      fail 'start the registry' "$(tail -n 1 "$REGISTRY_DIR/log")" "see $REGISTRY_DIR/log, then run this again"
    fi
    sleep 0.1
  done
  say "registry registry.lab:5000 at $GATEWAY"
}

# leave_no_mount: removes the mount that `ip netns add` creates on /run/netns.
leave_no_mount() {
  if mountpoint -q /run/netns && [ -z "$(ls -A /run/netns)" ]; then
    umount /run/netns && rmdir /run/netns
  fi
}

is_in_network() { [ "/proc/$1/ns/net" -ef "/run/netns/$NAMESPACE" ]; }

# lab_down: deletes the whole lab, whatever state it is in.
lab_down() {
  local numbers folder
  end_below "$LAB_DIR"
  for folder in "$MACHINES_DIR"/*; do keep_console "$folder"; done
  if namespace_exists && namespace_is_ours; then
    mapfile -t numbers < <(ip netns pids "$NAMESPACE")
    end_processes is_in_network "${numbers[@]}"
    ip netns delete "$NAMESPACE"
  fi
  leave_no_mount
  if [ -d "$LAB_DIR" ]; then
    rm -rf "$LAB_DIR"
    say 'removed'
  fi
}
