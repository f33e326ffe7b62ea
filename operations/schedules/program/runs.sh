# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other scripts of the program
# Starts the runs of a job, and records their results. Each step reads the service and makes one update, which holds
# both the action and its record. So any manager can do the next step, and no step happens twice.

# How late a run may start. Also in core/swarm/schedules/health.ts and stacks/home/visualizer/schedules.go.
LATE_SECONDS=600

# judge_tasks: sets `outcome` for the last run, and `reason`.
#   running: a task of any run hasn't ended.   waiting: no node has taken one of its tasks.
#   lost: no task began, as its node went down or lacked its network.   complete, failed.
judge_tasks() {
  local tasks nodes id name status own place node state desired error has_begun='' is_waiting=''
  local -A names=() is_up=() problems=()
  tasks=$(list_tasks) && nodes=$(ask_docker node ls --format '{{.ID}} {{.Status}} {{.Hostname}}') || return
  while read -r id status name; do
    names[$id]=$name
    [ "$status" = Down ] || is_up[$id]=yes
  done <<<"$nodes"
  outcome=running reason=''
  while read -r own place node state desired error; do
    [ -n "$own" ] || continue
    name=${names[$node]:-its node}
    case $state in
      new | pending)
        [[ $own == "$run" && $desired =~ ready|running ]] || continue
        [ -n "$error" ] || return 0
        is_waiting=yes
        ;;
      complete | failed | rejected | shutdown | orphaned) error="$name: ${error:-its task was stopped}" ;;
      *)
        [ -z "${is_up[$node]:-}" ] || return 0
        error="$name went down"
        ;;
    esac
    [ "$own" = "$run" ] || continue
    # Swarm hasn't decided yet whether the restart policy replaces this task.
    [[ $state =~ complete|pending || ! $desired =~ ready|running ]] || return 0
    # A busy node can get a task before its network, and fails it without a container.
    [[ $state =~ pending|assigned|accepted|preparing|ready || $error == *'missing network attachments'* ]] ||
      has_begun=yes
    if [ "$state" = complete ]; then problems[$place]=''; else problems[$place]=${problems[$place]-$error}; fi
  done <<<"$tasks"
  for error in "${problems[@]}"; do reason=${reason:-$error}; done
  if [ ${#problems[@]} = 0 ]; then
    outcome=waiting reason='no node can run it'
  elif [ -n "$is_waiting" ]; then
    outcome=waiting
  elif [ -z "$reason" ]; then
    outcome=complete
  elif [ -z "$has_begun" ]; then
    outcome=lost
  else
    outcome=failed
  fi
}

# save MESSAGE
save() { save_job && has_acted=yes && echo "$job: $1"; }

# follow_run: records the result of the current run, once it has one.
follow_run() {
  local started
  judge_tasks || return
  read_time started
  case $outcome:$((now - started <= LATE_SECONDS)) in
    running:* | waiting:1) ;;
    lost:1) allow_tasks && save "started again: $reason before the job began" ;;
    complete:*) forbid_tasks && report result complete at "$now" reason '' missed '' && save complete ;;
    *) forbid_tasks && report result failed at "$now" reason "$reason" missed '' && save "failed: $reason" ;;
  esac
}

# start_run: does nothing while a task of a stopped run hasn't ended.
start_run() {
  if [[ $spec != *"$BETWEEN_RUNS"* ]]; then
    echo "$job: its constraints were changed by hand; fix: run up with --refresh" >&2
    return 1
  fi
  judge_tasks || return
  [ "$outcome" = running ] || { allow_tasks && report started "$now" && save started; }
}

# advance NAME: does the next step for a job. Sets `is_busy` unless there is nothing to do until its next time.
advance() {
  local times zone suspended due planned
  read_job "$1" || return
  read_label suspended schedule.suspended
  read_label times schedule.times
  read_label zone schedule.time-zone
  read_time due
  planned=$due
  if is_running; then
    is_busy=yes
    follow_run
    return
  fi
  [ -z "$suspended" ] || return 0
  if [ -z "$due" ]; then
    # The schedule counts from its deployment.
    due=$(date --date="$updated" +%s) && find_next "$due" "$times" "$zone" && due=$next || return
  fi
  if ((due > now)); then
    [ -n "$planned" ] || { report due "$due" && save planned; }
  elif ((now - due <= LATE_SECONDS)); then
    is_busy=yes
    find_next "$due" "$times" "$zone" && report due "$next" && start_run
  else
    is_busy=yes
    find_next $((now - LATE_SECONDS + 60)) "$times" "$zone" &&
      report due "$next" missed "$due" && save "missed the run of $(date --date="@$due")"
  fi
}
