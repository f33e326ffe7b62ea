# shellcheck shell=bash
# Paths of the exports and mounts.
nfs_exports=/etc/exports.d/pulumi-swarm.exports
nfs_mark='# A mount of the environment; written by pulumi-swarm'
units=/etc/systemd/system

# is_mounted WHERE: does not access the folder, which may block forever while its server can't be reached.
is_mounted() { awk -v where="$1" '$5 == where { found = 1 } END { exit !found }' /proc/self/mountinfo; }
