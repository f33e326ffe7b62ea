# shellcheck shell=sh
# Prints the time, load, memory and disks of a machine, the state of Docker and of the schedule timers, and
# how Docker logs, for core/hosts/usage.ts.
echo "clock=$(date +%s)"
read -r load </proc/loadavg && echo "load=$load"
echo "processors=$(nproc)"
grep -E '^Mem(Total|Available):' /proc/meminfo
# Not by its socket, for which systemd would start it.
engines=$(grep -lsx dockerd /proc/[0-9]*/comm)
if [ -z "$engines" ]; then
  echo docker=stopped
else
  flags=$(for engine in $engines; do tr '\0' ' ' <"${engine%comm}cmdline"; done 2>/dev/null)
  case $flags in *--config-file*) config=${flags#*--config-file?} ;; *) config=/dev/null ;; esac
  # `docker info` lacks the options of the log driver. Prints nothing else of the settings, which may have passwords.
  echo "logs=$({ echo "$flags" && LC_ALL=C cat /etc/docker/daemon.json "${config%% *}" 2>&1; } | tr '\n\r\t' '   ' |
    grep -oE 'log-driver[" :=]+[^" ,}]+|[" =]max-size|Permission denied' | tr '\n' ' ')"
fi
# Most machines have the link, which saves a question to systemd.
[ -e /etc/systemd/system/multi-user.target.wants/docker.service ] || echo "boot=$(systemctl is-enabled docker 2>/dev/null)"
for timer in /etc/systemd/system/swarm-schedules-*.timer; do
  [ ! -e "$timer" ] || systemctl is-active --quiet "${timer##*/}" || echo "stopped=${timer##*/}"
done
# `docker info` would know the folder too, but takes a second on a small board, and fails if the engine hangs.
data_root=$(sed -n 's/.*"data-root" *: *"\([^"]*\)".*/\1/p' /etc/docker/daemon.json 2>/dev/null)
df -k --output=used,avail,ipcent,target / "${data_root:-/var/lib/docker}" /var/lib/containerd 2>/dev/null | sed 's/^/disk=/'
