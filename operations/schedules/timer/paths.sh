# shellcheck shell=bash
# Paths of the files for the schedules of the stack STACK. Stacks share none, so each can be set up and removed alone.
unit=swarm-schedules-$STACK
program=/usr/local/sbin/$unit
units=/etc/systemd/system
