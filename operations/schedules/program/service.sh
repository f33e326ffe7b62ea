# shellcheck shell=bash disable=SC2034 # used by the scripts after it
# Reads and changes the service of a job; core/swarm/schedules/marks.ts describes it. The docker command can't make an
# update depend on a version, so this uses the Engine API. Its JSON has no white space and a fixed order of keys, and a
# quote inside a text is escaped, so patterns with quotes only match keys and whole values.

BETWEEN_RUNS='"node.id==between-runs"'
DURING_RUN='"node.id!=between-runs"'

# Longer than an election of a leader.
ANSWER_SECONDS=30

# engine PATH [OPTION]...
engine() {
  curl --disable --silent --show-error --noproxy '*' --globoff --max-time "$ANSWER_SECONDS" \
    --unix-socket /var/run/docker.sock "${@:2}" "http://docker$1"
}

ask_docker() { timeout "$ANSWER_SECONDS" docker "$@"; }

# read_job NAME: sets `job`, `spec`, `version`, `updated`, `run` (counts the starts) and `now`.
read_job() {
  local json
  job=$1
  json=$(engine "/services/$job" --fail) || return
  printf -v now '%(%s)T' -1
  [[ $json =~ \"Version\":\{\"Index\":([0-9]+).*\"UpdatedAt\":\"([^\"]+)\",\"Spec\":(.*) ]] || return
  version=${BASH_REMATCH[1]} updated=${BASH_REMATCH[2]} spec=${BASH_REMATCH[3]}
  spec=${spec%%,\"PreviousSpec\":\{*}
  spec=${spec%%,\"Endpoint\":\{*}
  [[ $spec =~ \"ForceUpdate\":([0-9]+) ]] && run=${BASH_REMATCH[1]}
}

# save_job: fails if the service has changed since it was read. So of several managers, only one starts a run.
save_job() {
  local answer
  # The spec has the job's environment variables, so it is no argument.
  answer=$(printf %s "$spec" | engine "/services/$job/update?version=$version" \
    --header 'Content-Type: application/json' --data-binary @- --write-out ' %{http_code}') || return
  [[ $answer != *' 200' ]] || return 0
  [[ $answer == *'update out of sequence'* ]] || echo "$job: ${answer//$'\n'/}" >&2
  return 1
}

# read_label VARIABLE KEY [PATTERN]: empty if the label is missing, or doesn't match.
read_label() {
  local pattern="\"pulumi-swarm\\.$2\":\"(${3:-[^\"]*})\""
  if [[ $spec =~ $pattern ]]; then printf -v "$1" %s "${BASH_REMATCH[1]}"; else printf -v "$1" ''; fi
}

read_time() { read_label "$1" "run.$1" '[1-9][0-9]{0,10}'; }

# report KEY VALUE [KEY VALUE]...: sets labels of the report.
report() {
  local old new
  while [ $# -gt 0 ]; do
    new="\"pulumi-swarm.run.$1\":\"${2//[^ -~]/?}\""
    if [[ $spec =~ \"pulumi-swarm\.run\.$1\":\"[^\"]*\" ]]; then
      old=${BASH_REMATCH[0]}
    else
      old='"Labels":{' new=$old$new,
    fi
    spec=${spec/"$old"/"$new"}
    shift 2
  done
}

is_running() { [[ $spec == *"$DURING_RUN"* ]]; }

allow_tasks() {
  spec=${spec/"$BETWEEN_RUNS"/"$DURING_RUN"}
  spec=${spec/"\"ForceUpdate\":$run"/"\"ForceUpdate\":$((run + 1))"}
}

forbid_tasks() { spec=${spec/"$DURING_RUN"/"$BETWEEN_RUNS"}; }

# list_tasks: prints a line for each task: its run, slot or else node, node (- for none), state, desired state and error.
# The error has no quotes or backslashes.
list_tasks() {
  local json task slot node state error
  json=$(engine "/tasks?filters={\"service\":{\"$job\":true}}" --fail) || return
  # ForceUpdate ends the spec of a task. No user's key comes between it and the desired state.
  while read -r task; do
    slot='' node=- error=''
    [[ ! $task =~ \"Slot\":([0-9]+) ]] || slot=${BASH_REMATCH[1]}
    [[ ! $task =~ \"NodeID\":\"([^\"]+) ]] || node=${BASH_REMATCH[1]}
    [[ ! $task =~ \"Err\":\"([^\"]{1,300}) ]] || error=${BASH_REMATCH[1]}
    [[ $task =~ \"State\":\"([a-z]+) ]] && state=${BASH_REMATCH[1]}
    echo "${task%%[^0-9]*} ${slot:-$node} $node $state ${task##*\"} $error"
  done < <(printf '%s\n' "$json" | sed -E 's/\\[\\n]/ /g; s/\\"/'\''/g; s/\\//g; s/"ForceUpdate":([0-9])/\n\1/g' |
    sed -nE '1d; s/("DesiredState":"[a-z]+).*/\1/p')
}
