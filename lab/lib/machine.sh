# shellcheck shell=bash
# Machines: each is a User-Mode Linux kernel with its disk, its tap on the lab's bridge and its port forwards.

BOOT_TIMEOUT=180 # seconds to wait for SSH; five machines at once usually take 12
SSH_TIMEOUT=2 # seconds to wait for the greeting on one connection

# machine_up: creates and starts the machine. Every step checks the current state first, so it can be repeated after an
# interruption, and on running and stopped machines. Prints one line of JSON at the end.
machine_up() {
  network_is_up || network_up
  check_same_subnet
  lock_machine
  check_address_unused
  if [ ! -d "$MACHINE_DIR" ]; then
    disk_make
  fi
  check_fixed_settings
  cable_in
  forwards_set
  wait_for_ssh
  # A cloud's image gets its keys from cloud-init, so only the caller knows them.
  [ "$MACHINE_BASE" != cloud ] || return 0
  verify_login
  print_machine
}

# machine_ports: changes the forwards; a running machine needs no other checks.
machine_ports() {
  if is_running "$MACHINE_DIR/kernel"; then
    lock_machine
    forwards_set
  else
    machine_up
  fi
}

# check_fixed_settings: fails if addresses or disk size were changed, as they are fixed in the machine's disk.
check_fixed_settings() {
  local address forward size
  read -r address forward <"$MACHINE_DIR/addresses"
  if [ "$address $forward" != "$MACHINE_ADDRESS $MACHINE_FORWARD" ]; then
    fail 'check the addresses' "the machine was created with $address and $forward" "delete it first: $LAB_HOME/lab machine down"
  fi
  size=$(cat "$MACHINE_DIR/disk-size")
  [ "$size" = "$MACHINE_DISK" ] ||
    fail 'check the disk' "the machine was created with $size MiB" "delete it first: $LAB_HOME/lab machine down"
}

# memory_folder: prints the folder for the file that holds the machine's memory. On /dev/shm, it stays in memory.
memory_folder() {
  local room options
  room=$(df --output=avail -BM /dev/shm 2>/dev/null | tail -n 1 | tr -dc 0-9 || true)
  options=$(awk '$2 == "/dev/shm" { print $4 }' /proc/mounts)
  if [ "${room:-0}" -ge "$MACHINE_MEMORY" ] && [[ ,$options, != *,noexec,* ]]; then
    printf '/dev/shm'
  else
    printf '%s' "$MACHINE_DIR"
  fi
}

check_memory() {
  local free
  free=$(awk '$1 == "MemAvailable:" { print int($2 / 1024) }' /proc/meminfo)
  [ "$free" -ge "$MACHINE_MEMORY" ] ||
    fail 'boot' "the machine needs $MACHINE_MEMORY MiB of memory, but only $free MiB are free" \
      'lower MACHINE_MEMORY, or run fewer machines'
}

# Machines that release 0.6.0 has created keep Debian's kernel. This switches off what later kernels don't have: security
# modules, 512 legacy terminals with a unit of systemd each, and io_uring.
FOR_DEBIAN_KERNEL=(lsm= pty.legacy_count=0 sysctl.kernel.io_uring_disabled=2)

# kernel_start: boots the machine.
kernel_start() {
  local base size data=()
  check_memory
  keep_console "$MACHINE_DIR"
  base=$(readlink "$MACHINE_DIR/base")
  size=$(cat "$MACHINE_DIR/disk-size")
  printf '%s\n' "$MACHINE_MEMORY" >"$MACHINE_DIR/memory"
  data_disk_make
  [ ! -f "$MACHINE_DIR/data.img" ] || data=("ubdc=$MACHINE_DIR/data.img")
  # If nothing reaps orphaned processes, the previous kernel stays a zombie, and this one would consider its folder in
  # use.
  rm -rf "$MACHINE_DIR/kernel"
  if is_board "$base"; then
    board_start "$base" "$base/root-$size.img"
    return
  fi
  start_process "$MACHINE_DIR/kernel" "$MACHINE_DIR/console.log" nsenter --net="/run/netns/$NAMESPACE" \
    taskset -c "$(first_processor)" env -C "$MACHINE_DIR" TMPDIR="$(memory_folder)" "$base/kernel/boot" \
    mem="${MACHINE_MEMORY}M" umid=kernel uml_dir="$MACHINE_DIR/" \
    ubda="$MACHINE_DIR/disk.cow,$base/root-$size.img" ubdbr="$MACHINE_DIR/seed.tar" "${data[@]}" \
    root=/dev/ubda rw rootflags=barrier=0 con=null con0=null,fd:1 quiet "${FOR_DEBIAN_KERNEL[@]}" \
    vec0:transport=tap,ifname="$(tap_of "$MACHINE_ADDRESS")",depth=128,gro=1,mac="$(mac_of "$MACHINE_ADDRESS")" \
    systemd.hostname="$MACHINE" systemd.machine_id="$(machine_id)" systemd.show_status=auto
}

# machine_id: prints a unique and stable id.
machine_id() { printf '%s' "$MACHINE_DIR" | sha256sum | cut -c1-32; }

# answers_ssh: returns true if the machine's SSH server answers within SSH_TIMEOUT. A single process does the polling:
# is_running scans all processes, which would take a tenth of the computer's time while several machines boot.
answers_ssh() {
  # shellcheck disable=SC2016 # the inner shell expands it
  local greeting='until exec 3<>"/dev/tcp/$0/22" && read -r line <&3 && [[ $line == SSH-* ]]; do sleep 0.2; done'
  in_network timeout "$SSH_TIMEOUT" bash -c "$greeting" "$MACHINE_ADDRESS" 2>/dev/null
}

# wait_for_ssh: waits until the machine answers, and boots it once if it is off or shutting down.
wait_for_ssh() {
  local begin=$SECONDS started=''
  until is_running "$MACHINE_DIR/kernel" && answers_ssh; do
    if ! is_running "$MACHINE_DIR/kernel"; then
      [ -z "$started" ] || fail 'boot' "the kernel exited: $(tail -n 1 "$MACHINE_DIR/console.log")" \
        "see $MACHINE_DIR/console.log; run this again to boot the machine again"
      kernel_start
      started=yes
      say 'booting'
    fi
    if [ "$((SECONDS - begin))" -gt "$BOOT_TIMEOUT" ]; then
      end_below "$MACHINE_DIR"
      printf '\nlab: the boot has hung\n' >>"$MACHINE_DIR/console.log"
      fail 'boot' "no SSH answer from $MACHINE_ADDRESS within $BOOT_TIMEOUT s; the machine was switched off" \
        "see $MACHINE_DIR/console.log; run this again to boot the machine again"
    fi
    sleep 0.2
  done
  [ -z "$started" ] || say "answers SSH at $MACHINE_FORWARD after $((SECONDS - begin)) s"
}

# verify_login: logs in through the forward, and checks the host key that was created before the first boot.
verify_login() {
  local answer tries=0
  # ConnectTimeout ends with the greeting, and a machine can hang after that.
  until answer=$(timeout --foreground $((20 * SSH_TIMEOUT)) \
    ssh -F none -i "$CLIENT_KEY" -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=yes \
    -o UserKnownHostsFile="$MACHINE_DIR/known_hosts" -o ConnectTimeout=$((5 * SSH_TIMEOUT)) -o LogLevel=ERROR \
    "root@$MACHINE_FORWARD" true 2>&1); do
    tries=$((tries + 1))
    [ "$tries" -lt 5 ] || fail 'log in over SSH' "$(tail -n 1 <<<"${answer:-no answer}")" \
      "delete the machine ($LAB_HOME/lab machine down) and create it again"
    sleep 0.5
  done
}

print_machine() {
  printf '{"name":"%s","address":"%s","forward":"%s","port":22,"user":"root","hostKey":"%s"}\n' \
    "$MACHINE" "$MACHINE_ADDRESS" "$MACHINE_FORWARD" "$(cut -d' ' -f2- "$MACHINE_DIR/known_hosts")"
}

# machine_off: simulates a power cut. The disk stays, and `machine up` boots from it.
machine_off() {
  lock_machine
  end_named "$MACHINE_DIR/kernel"
  say 'switched off'
}

# keep_console FOLDER: copies the console's log of the machine in this folder, if its kernel has crashed or its boot
# has hung. Tests delete their machines also after a failure, and nothing else says why one was gone.
keep_console() {
  grep -Eqs 'Kernel panic|^lab: the boot has hung' "$1/console.log" || return 0
  install -D -m 644 "$1/console.log" "$LAB_CACHE/crashes/$LAB-${1##*/}.log"
  say "a machine had crashed or hung, see $LAB_CACHE/crashes/$LAB-${1##*/}.log"
}

machine_down() {
  lock_machine
  end_below "$MACHINE_DIR"
  keep_console "$MACHINE_DIR"
  if [ -f "$MACHINE_DIR/addresses" ]; then
    read -r MACHINE_ADDRESS _ <"$MACHINE_DIR/addresses"
    cable_remove
    say 'removed'
  fi
  rm -rf "$MACHINE_DIR" "$MACHINE_DIR.partial"
}
