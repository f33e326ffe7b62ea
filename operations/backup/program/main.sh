# shellcheck shell=bash
case ${1:-} in
  run | prepare | resume | plan | snapshots | store | receive_project | save_project | check_disk) "$1" ;;
  add_key) add_key && prepare ;;
  require_no_swarm | has_survived | fetch_folder | place_folder | fetch_volume | place_volume | verify | swarm_state | restic) "$@" ;;
  *) stop 'use: swarm-backup run, snapshots or restic ARGUMENT...' ;;
esac
