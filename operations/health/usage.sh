# shellcheck shell=sh
# Prints the time, load, memory and disks of a machine, and whether Docker is stopped, for core/hosts/usage.ts.
echo "clock=$(date +%s)"
echo "load=$(cat /proc/loadavg)"
echo "processors=$(nproc)"
grep -E '^Mem(Total|Available):' /proc/meminfo
# Not by its socket, for which systemd would start it.
grep -qsx dockerd /proc/[0-9]*/comm || echo docker=stopped
# `docker info` would know the folder too, but takes a second on a small board, and fails if the engine hangs.
data_root=$(sed -n 's/.*"data-root" *: *"\([^"]*\)".*/\1/p' /etc/docker/daemon.json 2>/dev/null)
df -k --output=used,avail,ipcent,target / "${data_root:-/var/lib/docker}" /var/lib/containerd 2>/dev/null | sed 's/^/disk=/'
