# shellcheck shell=bash disable=SC2154 # the scripts before it set the variables
export LC_ALL=C

# The leader goes first. The other managers only find work if it has failed, or has no timer.
HEAD_START_SECONDS=20

# tick STACK: runs at the start of each minute, and ends within it.
tick() {
  local names name is_busy has_acted='' is_leader has_failed end
  printf -v end '%(%s)T' -1
  end=$((SECONDS + 55 - end % 60))
  is_leader=$(ask_docker node inspect self --format '{{.ManagerStatus.Leader}}' 2>/dev/null)
  [ "$is_leader" = true ] || sleep $((SECONDS < HEAD_START_SECONDS ? HEAD_START_SECONDS - SECONDS : 0))
  until names=$(ask_docker service ls --format '{{.Name}}' --filter "label=com.docker.stack.namespace=$1" \
    --filter label=pulumi-swarm.schedule 2>&1); do
    [[ $names != *'not a swarm manager'* ]] || return 0
    ((SECONDS < end)) || { echo "$names" >&2 && return 0; }
    sleep 2
  done
  while :; do
    is_busy='' has_failed=''
    for name in $names; do advance "$name" || has_failed=yes; done
    [[ $has_failed || ($is_busy && ($is_leader == true || $has_acted)) ]] && ((SECONDS < end)) || return 0
    sleep $((SECONDS < 10 ? 2 : 4))
  done
}

case $1 in
  tick) tick "$2" ;;
  # start NAME RUN: starts a run now, unless one has started since RUN. So it can be repeated.
  start) read_job "$2" && if [ "$run" = "$3" ] && ! is_running; then start_run; fi ;;
  # follow NAME
  follow) read_job "$2" && if is_running; then follow_run; fi ;;
  # next AFTER TIMES ZONE
  next) find_next "${@:2}" && echo "$next" ;;
esac
