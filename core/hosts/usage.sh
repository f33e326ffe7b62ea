# shellcheck shell=sh
# Prints the time, load, memory and disks of a machine, the state of Docker and of the schedule timers, and
# how Docker logs, for usage.ts. Runs after core/engine/data-root.sh.
# Not by its socket, for which systemd would start it.
engines=$(grep -lsx dockerd /proc/[0-9]*/comm)
if [ -z "$engines" ]; then
  echo docker=stopped
else
  echo docker=running
  flags=
  for engine in $engines; do flags=$flags$(tr '\0' ' ' 2>/dev/null <"${engine%comm}cmdline"); done
  case $flags in *--config-file*) config=${flags#*--config-file?} ;; *) config=/dev/null ;; esac
  settings=$(LC_ALL=C cat /etc/docker/daemon.json "${config%% *}" 2>&1)
  # `docker info` lacks the options of the log driver. Prints nothing else of the settings, which may have passwords.
  echo "logs=$(printf '%s %s' "$flags" "$settings" |
    grep -zoE 'log-driver["[:space:]:=]+[^"[:space:],}]+|[" =]max-size|Permission denied' | tr '\0\n\r\t' '    ')"
fi
echo "clock=$(date +%s)"
read -r load </proc/loadavg && echo "load=$load"
echo "processors=$(nproc)"
grep -E '^Mem(Total|Available):' /proc/meminfo
# Most machines have the link, which saves a question to systemd.
[ -e /etc/systemd/system/multi-user.target.wants/docker.service ] || echo "boot=$(systemctl is-enabled docker 2>/dev/null)"
for timer in /etc/systemd/system/swarm-schedules-*.timer; do
  [ ! -e "$timer" ] || systemctl is-active --quiet "${timer##*/}" || echo "stopped=${timer##*/}"
done
# shellcheck disable=SC2154 # data-root.sh sets it
df -k --output=used,avail,ipcent,target / "$data_root" /var/lib/containerd 2>/dev/null | sed 's/^/disk=/'
