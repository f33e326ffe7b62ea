# shellcheck shell=bash disable=SC2034 # used by the scripts after it
# Paths of the files for backups.
folder=/etc/pulumi-swarm/backup
program=/usr/local/sbin/swarm-backup
units=/etc/systemd/system
