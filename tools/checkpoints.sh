# shellcheck shell=bash
# Runs that write the state only at their end (`checkpoints: false`). If one is killed, the next `up` finds its work on the
# machines. A journal keeps what can't be found there: the nodes and stacks to look for, and the host keys of first contacts.
# To be sourced after lib.sh.

# journal_of <environment>: prints the journal's folder, which exists as long as the state may lack something.
journal_of() { printf '%s\n' "$PROJECT/.state/journal/$1"; }

skips_checkpoints() { [ "$(field_of "$1" 6)" = no ]; }
has_journal() { [ -e "$(journal_of "$1")/parts" ]; }

# require_complete_state <environment>: exits if a deletion would miss what a killed run has created.
require_complete_state() {
  ! has_journal "$1" || fail "the last run of $1 has not written the state, which may lack nodes and stacks" \
    "complete it first: $(command_line up "$1"); or, to leave those on the machines, delete $(journal_of "$1")"
}

# begin_journal <environment>: exits if a part has left the file that the state may not know, as nothing would remove it.
begin_journal() {
  local journal gone
  journal=$(journal_of "$1")
  mkdir -p "$journal"
  environments parts "$PROJECT/Pulumi.$1.yaml" >"$journal/parts.new"
  if has_journal "$1"; then
    if gone=$(grep -vxFf "$journal/parts.new" "$journal/parts"); then
      fail "the last run of $1 has not written the state, and may have created what has left the file since: ${gone//$'\n'/, }" \
        "put that back for one run; or remove it from the swarm by hand, and its line from $journal/parts"
    fi
    say "environment $1: continuing a run that was killed before it wrote the state"
  fi
  mv "$journal/parts.new" "$journal/parts"
  sync "$journal/parts"
}

# up_with_journal <environment> <option of pulumi>...: runs `pulumi up`, and exits with its status.
up_with_journal() {
  local env=$1 status is_continued='' is_interrupted=''
  shift
  ! has_journal "$env" || is_continued=yes
  begin_journal "$env"
  ! skips_checkpoints "$env" || export PULUMI_SKIP_CHECKPOINTS=true
  if [ -n "$is_continued" ]; then
    # A refresh only asks the managers in the state. If the killed run has replaced them, it would take the swarm for gone.
    run_up "$@" --refresh=false
    if [ -n "$is_interrupted" ] || was_killed; then exit "$((status == 0 ? 130 : status))"; fi
    say "environment $env: checking all machines for other changes of that run"
  fi
  run_up "$@"
  if is_state_complete "$@"; then rm -r "$(journal_of "$env")"; fi
  exit "$status"
}

# run_up <option of pulumi>...: sets `status` and `is_interrupted` of up_with_journal.
run_up() {
  local pulumi
  # Background jobs ignore SIGINT, and so would the plugins, which Pulumi ends with it: that costs 5 s.
  (trap - INT && SWARM_JOURNAL=$(journal_of "$env") exec pulumi up --stack "$env" "$@") <&0 &
  pulumi=$!
  # After SIGINT, Pulumi writes the state. The terminal sends Ctrl-C to it as well.
  trap 'is_interrupted=yes' INT
  trap 'is_interrupted=yes; kill -INT "$pulumi"' TERM
  # A signal ends `wait` before Pulumi has ended.
  until wait "$pulumi"; status=$?; ! kill -0 "$pulumi" 2>/dev/null; do :; done
}

# Status 2 may be a crash of a Go program, 129 and above is a signal; older versions of Pulumi report failures by 255.
was_killed() { [ "$status" = 2 ] || { [ "$status" -gt 128 ] && [ "$status" != 255 ]; }; }

# is_state_complete <option of pulumi>...: only a successful run of all resources has found everything that a killed one did.
is_state_complete() {
  if was_killed; then return 1; fi
  [ -n "$is_continued" ] || return 0
  case " $*" in *' --target'* | *' -t'* | *' --exclude'*) return 1 ;; esac
  [ "$status" = 0 ]
}
