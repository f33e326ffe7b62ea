# shellcheck shell=sh
# Writes daemon.json and applies it. DAEMON_JSON: its content; if it is empty, only does the action.
# ACTION: validate (changes nothing), write (the file is read at the next start of the engine), reload or restart.
set -eu
PATH=$PATH:/usr/sbin:/sbin
umask 077 # the file may contain the password of a proxy
# Marks a change that the engine has not applied yet. facts.sh compares its time with the start of dockerd.
due=/run/pulumi-swarm-engine-change

# cat says why a write has failed; the printf of dash doesn't.
write_new() { printf %s "$DAEMON_JSON" | cat >"$new"; }

# Prints the options that systemd starts dockerd with: an option that is also in the file prevents the start.
dockerd_options() {
  # shellcheck source=/dev/null
  [ ! -r /etc/default/docker ] || . /etc/default/docker
  eval "echo $(systemctl show docker -p ExecStart --value 2>/dev/null | sed -n 's/.*argv\[\]=[^ ]* \(.*\) ; ignore_errors=.*/\1/p')"
}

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

case $ACTION in
  validate)
    new=$(mktemp)
    # Unpacked by install-apt.sh for this check: the dockerd that will be installed next.
    next=/var/cache/pulumi-swarm
    trap 'rm -rf "$new" "$next"' EXIT
    write_new
    coming=$(find "$next" -name dockerd 2>/dev/null || true)
    dockerd=${coming:-$(command -v dockerd || true)}
    [ -n "$dockerd" ] || exit 0
    # shellcheck disable=SC2046 # a list of options
    message=$("$dockerd" $(dockerd_options) --validate --config-file "$new" 2>&1 >/dev/null) && exit 0
    case $message in
      *'unable to configure the Docker daemon'*) ;;
      # Docker before version 23 can't validate a file.
      *'unknown flag: --validate'*) exit 0 ;;
      # The new dockerd may need libraries that are not installed yet.
      *) [ -z "$coming" ] || exit 0 ;;
    esac
    echo "$message" >&2
    exit 1
    ;;
  *)
    mkdir -p /etc/docker
    new=/etc/docker/.daemon.json.new
    trap 'rm -f "$new"' EXIT
    write_new
    : >"$due"
    [ ! -s "$new" ] || mv "$new" /etc/docker/daemon.json
    sync --file-system /etc/docker
    case $ACTION in
      write) exit 0 ;;
      reload) systemctl reload docker ;;
      restart)
        # After too many failed starts, systemd refuses to start the service without this.
        systemctl reset-failed docker 2>/dev/null || true
        # A change of packages may have left a socket that is active, but closed.
        systemctl is-active -q docker || systemctl restart docker.socket 2>/dev/null || true
        systemctl restart docker
        remove_leftover_interfaces
        ;;
    esac
    rm -f "$due"
    ;;
esac
