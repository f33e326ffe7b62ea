# shellcheck shell=bash
case ${1:-} in
  run | prepare | resume | plan) "$1" ;;
  snapshots) repository snapshots --json --tag "$ENVIRONMENT" ;;
  place_folder | place_volume | verify) "$@" ;;
  store) "$1" ;;
  restic) "$@" ;;
  *) stop 'use: swarm-backup run, snapshots or restic ARGUMENT...' ;;
esac
