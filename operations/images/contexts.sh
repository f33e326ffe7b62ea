# shellcheck shell=sh disable=SC2034 # for the script that follows
# The folder with the copies of build contexts.
copies=/var/lib/pulumi-swarm/contexts
[ "$(id -u)" = 0 ] || copies=$HOME/.cache/pulumi-swarm/contexts
