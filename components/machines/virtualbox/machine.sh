# shellcheck shell=bash
# Creates and changes machines. Every step checks the current state first, so that an interrupted run can be repeated.

BOOT_PATIENCE=${BOOT_PATIENCE:-300} # seconds to wait for SSH after a start

# The NAT network must not overlap with overlay networks: swarm allocates those from 10.0.0.0/8 upwards, and
# VirtualBox's default, 10.0.2.0/24, would be the third.
NAT_NETWORK=--nat-net1=10.254.2.0/24

# Extra data of a machine in VirtualBox: the address that it was created with, set once it is complete; and whether it
# has ever answered over SSH.
ADDRESS_MARK=swarm/address
UP_MARK=swarm/up

machine_up() {
  check_keyscan
  if is_registered "$VM"; then
    check_ours "$VM"
    [ -n "$(mark_of "$VM" "$ADDRESS_MARK")" ] || machine_remove "$VM"
  fi
  is_registered "$VM" || machine_make
  check_same_address
  machine_change
  machine_start "$VM"
  wait_for_ssh
  [ -n "$(mark_of "$VM" "$UP_MARK")" ] || manage 'record its state' setextradata "$VM" "$UP_MARK" yes
  # Tells the program whether this is still the machine that it has set up.
  value "$VM" UUID
}

# value NAME KEY: prints a property of a machine.
value() { VBoxManage -q showvminfo "$1" --machinereadable | sed -n "s/^$2=\"\{0,1\}\([^\"]*\)\"\{0,1\}\$/\1/p"; }

is_registered() { VBoxManage -q showvminfo "$1" --machinereadable >/dev/null 2>&1; }

# is_off NAME: true if the machine isn't running, including saved states.
is_off() {
  case $(value "$1" VMState) in
    poweroff | aborted | saved | aborted-saved) true ;;
    *) false ;;
  esac
}

# is_shut_down NAME: true if the machine is off and its next start is a boot.
is_shut_down() {
  case $(value "$1" VMState) in
    poweroff | aborted) true ;;
    *) false ;;
  esac
}

check_ours() {
  [ "$(value "$1" groups)" = "/$VM_GROUP" ] ||
    fail 'look for the machine' "VirtualBox has an unrelated machine named $1" \
      'rename that machine, or set machines.group to another name'
}

mark_of() { VBoxManage -q getextradata "$1" "$2" | sed -n 's/^Value: //p'; }

# check_same_address: fails if the address has changed, as it is part of the machine's own network configuration.
check_same_address() {
  local address
  address=$(mark_of "$VM" "$ADDRESS_MARK")
  [ "$address" = "$MACHINE_ADDRESS" ] || fail 'check the address' \
    "the machine was created with $address, not $MACHINE_ADDRESS" \
    "delete the machine first: VBoxManage unregistervm $VM --delete"
}

machine_make() {
  local folder=$GROUP_FOLDER/$VM
  disk_forget "$folder"
  manage 'create the machine' createvm --name="$VM" --groups="/$VM_GROUP" --ostype=Linux_64 --register
  disk_copy "$folder/disk.vdi"
  seed_make "$folder" "$(value "$VM" UUID)"
  # Kernels of cloud images have VirtIO drivers, but none for the controllers and adapters that VirtualBox emulates by
  # default (SATA, Intel PRO/1000).
  manage 'create the machine' storagectl "$VM" --name=disks --add=virtio --controller=VirtIO --portcount=2 --bootable=on
  manage 'create the machine' storageattach "$VM" --storagectl=disks --port=0 --type=hdd --medium="$folder/disk.vdi"
  manage 'create the machine' storageattach "$VM" --storagectl=disks --port=1 --type=dvddrive --medium="$folder/seed.viso"
  # Many cloud images write to the first serial port while booting, and some wait until there is one.
  manage 'create the machine' modifyvm "$VM" --rtc-use-utc=on --boot1=disk --boot2=none --boot3=none --boot4=none \
    --graphicscontroller=vmsvga --vram=16 --uart1 0x3F8 4 --uart-mode1 file "$folder/console.log" \
    --nic1=nat "$NAT_NETWORK" --nic-type1=virtio --mac-address1="$MACHINE_NAT_MAC" --nic-type2=virtio --mac-address2="$MACHINE_MAC"
  manage 'create the machine' setextradata "$VM" "$ADDRESS_MARK" "$MACHINE_ADDRESS"
}

# machine_change: applies new settings. VirtualBox only changes machines that are shut down; this script never stops a
# node.
machine_change() {
  local memory cpus folder=$GROUP_FOLDER/$VM adapter=() argument
  memory=$(value "$VM" memory)
  cpus=$(value "$VM" cpus)
  if is_shut_down "$VM"; then
    while read -r argument; do adapter+=("$argument"); done < <(network_adapter)
    [ ${#adapter[@]} = 2 ] || exit "$EXPLAINED"
    manage 'change the machine' modifyvm "$VM" --memory="$MACHINE_MEMORY" --cpus="$MACHINE_CPUS" "$NAT_NETWORK" "${adapter[@]}"
    disk_grow "$folder/disk.vdi"
  elif [ "$memory $cpus" != "$MACHINE_MEMORY $MACHINE_CPUS" ]; then
    refuse_change "it has $memory MiB of memory and $cpus processors, not $MACHINE_MEMORY and $MACHINE_CPUS"
  elif [ "$(disk_capacity "$folder/disk.vdi")" != "$MACHINE_DISK" ]; then
    refuse_change "its disk has $(disk_capacity "$folder/disk.vdi") MiB, not $MACHINE_DISK"
  fi
}

# refuse_change DIFFERENCE: fails with instructions to shut the machine down. Starts it first if it was paused or saved.
refuse_change() {
  machine_start "$VM"
  fail 'change the machine' "$1, and it can't be changed while running" \
    "shut it down when the swarm can do without it (drain the node, then: VBoxManage \
controlvm $VM acpipowerbutton), then run this again, which changes and starts it"
}

# machine_start NAME
machine_start() {
  local hint
  hint=$(driver_hint)
  case $(value "$1" VMState) in
    running | starting) ;;
    paused) manage 'resume the machine' controlvm "$1" resume ;;
    *)
      say 'starting'
      manage 'start the machine' startvm "$1" --type=headless
      ;;
  esac
}

check_keyscan() {
  command -v ssh-keyscan >/dev/null ||
    fail 'look for ssh-keyscan' "it isn't on the PATH, and is needed to wait for machines" "install OpenSSH's client"
}

# host_key_at ADDRESS: prints the host key that answers there; nothing if there is no answer.
host_key_at() {
  { ssh-keyscan -T 5 -t ed25519 "$1" 2>/dev/null </dev/null || true; } | sed -n 's/^[^#][^ ]* \([^ ]* [^ ]*\).*/\1/p'
}

# wait_for_ssh: waits until the machine answers with its generated host key; an image may have another one before its
# first boot. The machine is asked at least once, however slow the computer is.
wait_for_ssh() {
  local begin=$SECONDS shown console=$GROUP_FOLDER/$VM/console.log
  while true; do
    shown=$(host_key_at "$MACHINE_ADDRESS")
    [ "$shown" != "$MACHINE_HOST_KEY" ] || return 0
    ! is_off "$VM" || fail 'boot' 'the machine has shut itself down' "see $console, then run this again to start it"
    if [ "$((SECONDS - begin))" -ge "$BOOT_PATIENCE" ]; then
      [ -z "$shown" ] || shown=' (it answered with another one)'
      fail 'boot' "$MACHINE_ADDRESS didn't answer with its host key within $BOOT_PATIENCE s${shown:- (no answer at all)}" \
        "see $console; the image must contain cloud-init, and no other machine may have this address"
    fi
    sleep 1
  done
}

# machine_remove NAME: deletes a machine with its disks. It is powered off directly, as its node has left the swarm
# already.
machine_remove() {
  local folder=$GROUP_FOLDER/$1 tries=0
  if is_registered "$1"; then
    check_ours "$1"
    is_off "$1" || manage 'power the machine off' controlvm "$1" poweroff
    # VirtualBox keeps a machine locked for a moment after it is off.
    until [ "$tries" = 20 ] || VBoxManage -q unregistervm "$1" --delete >/dev/null 2>&1 </dev/null; do
      tries=$((tries + 1))
      sleep 0.5
    done
    ! is_registered "$1" || manage 'delete the machine' unregistervm "$1" --delete
  fi
  disk_forget "$folder"
}

# disk_forget FOLDER: removes the rest of a machine that VirtualBox doesn't know or knows only partly.
disk_forget() {
  attempt VBoxManage -q closemedium disk "$1/disk.vdi"
  attempt VBoxManage -q closemedium dvd "$1/seed.viso"
  rm -rf "$1"
}
