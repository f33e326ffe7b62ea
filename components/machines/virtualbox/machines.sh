# shellcheck shell=bash
# Lists, starts and stops several machines.

STOP_PATIENCE=${STOP_PATIENCE:-180} # seconds to wait for machines to shut down

# machine_names: prints the names of all machines. VirtualBox lists machines whose files it can't read, for example on a
# missing disk, as <inaccessible>; they are left out.
machine_names() { VBoxManage -q list vms | sed -n '/^"<inaccessible>"/d; s/^"\(.*\)" {.*}$/\1/p'; }

machines_of_group() {
  local name
  machine_names | while IFS= read -r name; do
    [ "$(value "$name" groups)" != "/$VM_GROUP" ] || printf '%s\n' "$name"
  done
}

# machines_information: prints the properties of every machine in VirtualBox.
machines_information() {
  local name
  machine_names | while IFS= read -r name; do VBoxManage -q showvminfo "$name" --machinereadable; done
}

# machines_made: prints the machines of all environments, with their addresses.
machines_made() {
  local name address
  machine_names | while IFS= read -r name; do
    address=$(mark_of "$name" "$ADDRESS_MARK")
    [ -z "$address" ] || printf '%s %s\n' "$name" "$address"
  done
}

machines_list() {
  local name address
  printf '%-32s %-15s %s\n' NAME ADDRESS STATE
  machines_made | while read -r name address; do
    printf '%-32s %-15s %s\n' "$name" "$address" "$(value "$name" VMState)"
  done
}

# machines_start: starts the machines of VM_GROUP, or all. A machine that runs but doesn't answer may be shutting down,
# as just after `pulumi-swarm off`; it is started once it is off.
machines_start() {
  local begin=$SECONDS name address
  check_keyscan
  machines_made | while read -r name address; do
    [ -z "${VM_GROUP:-}" ] || [ "$(value "$name" groups)" = "/$VM_GROUP" ] || continue
    subject=$name
    while is_running "$name" && [ -z "$(host_key_at "$address")" ] && [ "$((SECONDS - begin))" -lt "$STOP_PATIENCE" ]; do
      sleep 1
    done
    machine_start "$name"
  done
}

is_running() {
  case $(value "$1" VMState) in
    running | stopping) true ;;
    *) false ;;
  esac
}

# machines_stop: shuts down all running machines by pressing their power button, and waits until they are off.
machines_stop() {
  local begin=$SECONDS name names
  names=$(machines_on)
  for name in $names; do
    subject=$name
    [ "$(value "$name" VMState)" != paused ] || manage 'resume the machine' controlvm "$name" resume
    say 'shutting down'
    manage 'shut the machine down' controlvm "$name" acpipowerbutton
  done
  for name in $names; do
    subject=$name
    until is_off "$name"; do
      [ "$((SECONDS - begin))" -lt "$STOP_PATIENCE" ] ||
        fail 'shut the machine down' "it is still running after $STOP_PATIENCE s" \
          "see console.log in the machine's folder, or power it off: VBoxManage controlvm $name poweroff"
      sleep 1
    done
  done
}

machines_on() {
  local name
  machines_made | while read -r name _; do
    case $(value "$name" VMState) in
      starting | running | paused | stopping) printf '%s\n' "$name" ;;
    esac
  done
}
