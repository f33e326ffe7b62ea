# shellcheck shell=sh
# Gives a machine a fixed address if systemd-networkd manages its network, with or without netplan. ACTION: try, which
# reverts the settings after TRIAL_SECONDS or at a reboot; keep, which makes them permanent; or look, which does
# nothing. ADDRESS: the new address. INTERFACE: its interface, or empty. REACHED_AT: the address or name at which the
# machine answers now. SECTION: the settings. Prints the result: settled, trying, early or kept; or `manager` and the
# current address of a manager whose address in the swarm would change.
set -eu
export LC_ALL=C
PATH=$PATH:/usr/sbin:/sbin

# For each interface, networkd uses the first matching file by name. Both files come before those of netplan
# (10-netplan-*) and other tools, and the trial before the permanent one. Files in /run are deleted at a reboot.
trial=/run/systemd/network/04-swarm-trial.network
lasting=/etc/systemd/network/05-swarm.network
in_effect=/run/pulumi-swarm-address
unit=pulumi-swarm-address

stop() {
  printf '%s\n' "$1" >&2
  exit 1
}

interfaces() { ip -o link show | awk -F ': ' '$2 != "lo" { print $2 }' | paste -sd ' '; }

# has ADDRESS: prints the interface that has the address.
has() { ip -4 -o address show to "$1" 2>/dev/null | awk '{ print $2 }'; }

# Finds the interface: the one with the new address, else the one of this connection, else that of the default route.
find_interface() {
  [ -z "$INTERFACE" ] || { echo "$INTERFACE" && return; }
  found=$(has "$ADDRESS")
  [ -n "$found" ] || found=$(has "$REACHED_AT")
  [ -n "$found" ] || found=$(ip -4 -o route show default | sed -n 's/.* dev \([^ ]*\).*/\1/p' | sort -u)
  case $(echo "$found" | wc -w) in
    1) echo "$found" ;;
    0) stop "no interface has a default route; name one of: $(interfaces)" ;;
    *) stop "several interfaces have a default route; name one of: $(echo "$found" | paste -sd ' ')" ;;
  esac
}

# Succeeds if another machine uses the address: a packet to it makes the kernel ask for its owner.
is_taken() {
  ip neighbour flush to "$ADDRESS" 2>/dev/null || true
  bash -c ": >/dev/udp/$ADDRESS/9; echo >/dev/udp/$ADDRESS/9" 2>/dev/null || true
  sleep 1
  ip -4 neighbour show to "$ADDRESS" | grep -q lladdr
}

# Prints the address that the other managers use for this one; they would not notice a new one.
known_as() { docker info --format '{{if .Swarm.ControlAvailable}}{{.Swarm.NodeAddr}}{{end}}' 2>/dev/null || true; }

try_out() {
  systemctl is-active --quiet systemd-networkd ||
    stop 'systemd-networkd does not run the network of this machine; set its address there by hand'
  interface=$(find_interface)
  [ -e "/sys/class/net/$interface" ] || stop "there is no interface $interface; there are: $(interfaces)"
  wanted="[Match]
Name=$interface

$SECTION"
  own=$(ip -4 -o address show dev "$interface" to "$ADDRESS")
  if [ -n "$own" ] && [ ! -e "$trial" ] && [ "$(cat "$lasting" 2>/dev/null)" = "$wanted" ]; then
    echo settled
    return
  fi
  if [ -z "$own" ]; then
    known=$(known_as)
    case $known in '' | "$ADDRESS") ;; *) echo "manager $known" && return ;; esac
    ! is_taken || stop "another machine has the address $ADDRESS already"
  fi
  systemctl stop "$unit" 2>/dev/null || true
  rm -f "$in_effect"
  mkdir -p "${trial%/*}"
  printf '%s\n' "$wanted" >"$trial"
  # Starts after a delay, so that the answer can be sent. The service keeps running when the connection breaks.
  # shellcheck disable=SC2016 # to be expanded there
  systemd-run --quiet --collect --unit="$unit" sh -c '
    reconfigure() { { networkctl reload && networkctl reconfigure "$1"; } || systemctl restart systemd-networkd; }
    sleep 1
    reconfigure "$1"
    sleep 2
    : >"$2"
    sleep "$3"
    [ -e "$4" ] || exit 0
    rm -f "$4" "$2"
    reconfigure "$1"' sh "$interface" "$in_effect" "$TRIAL_SECONDS" "$trial"
  echo trying
}

keep() {
  [ -e "$trial" ] || stop 'the trial is over'
  [ -e "$in_effect" ] || { echo early && return; }
  mkdir -p "${lasting%/*}"
  cp "$trial" "$lasting.new"
  chmod 644 "$lasting.new"
  # Syncs to disk, so that the settings survive a power failure.
  sync "$lasting.new"
  mv "$lasting.new" "$lasting"
  sync "${lasting%/*}"
  rm -f "$trial" "$in_effect"
  systemctl stop "$unit" || true
  echo kept
}

case $ACTION in
  try) try_out ;;
  keep) keep ;;
  look) ;;
esac
