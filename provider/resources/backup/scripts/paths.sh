# shellcheck shell=bash
# Paths of the files for backups.
folder=/etc/pulumi-swarm/backup
program=/usr/local/sbin/swarm-backup
units=/etc/systemd/system
