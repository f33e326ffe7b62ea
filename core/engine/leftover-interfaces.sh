# shellcheck shell=sh
# Comes before every script that restarts Docker. Such a script calls remove_leftover_interfaces after the restart.

# Prints the VXLAN interfaces of overlay networks that are outside their network's namespace, such as vx-001003-k2j4h.
loose_interfaces() { ip -o link show type vxlan 2>/dev/null | sed -n 's/^[0-9]*: \(vx-[0-9a-f]\{6\}-[0-9a-z]\{5\}\):.*/\1/p'; }

# An engine that stops can leave such an interface behind. Until a reboot, every task on that network then fails with
# "error creating vxlan interface: file exists" (moby/libnetwork#1765).
remove_leftover_interfaces() {
  names=$(loose_interfaces)
  [ -n "$names" ] || return 0
  # The new engine also creates its interfaces here, but moves them at once.
  sleep 2
  for name in $names; do ip link delete "$name" 2>/dev/null || true; done
}
