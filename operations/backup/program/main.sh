# shellcheck shell=bash
case ${1:-} in
  run | prepare | resume | plan | snapshots | store | check_disk) "$1" ;;
  add_key) add_key && prepare ;;
  require_no_swarm | place_folder | fetch_volume | place_volume | verify | swarm_state | restic) "$@" ;;
  *) stop 'use: swarm-backup run, snapshots or restic ARGUMENT...' ;;
esac
