# shellcheck shell=bash
# Paths of the SSH keys.
key_file=.ssh/id_ed25519_swarm
# Lists the users with a key, so that keys of removed users can be found.
record=/var/lib/pulumi-swarm/ssh-users

home_of() { getent passwd "$1" | cut -d: -f6; }
