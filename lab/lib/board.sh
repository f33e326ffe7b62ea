# shellcheck shell=bash
# Boards: machines with an emulated arm64 processor, the one of the ODROID-C2.

BOARD_PROCESSORS=2
BOARD_BOOT_TIMEOUT=600 # seconds to wait for SSH after a start
# Each connection that is given up too early leaves an SSH server starting, and these together keep a board from booting.
BOARD_SSH_TIMEOUT=30

is_board() { [ -d "$1/emulator" ]; }

# board_program FOLDER PATH ARGUMENT...: runs a program that belongs to the emulator, with the emulator's own C library.
# FOLDER is the build result for boards.
board_program() { "$1/emulator/lib64/ld-linux-x86-64.so.2" --library-path "$1/emulator/lib" "$1/emulator$2" "${@:3}"; }

# board_start FOLDER ROOT: boots a board on a copy-on-write file over the root file system ROOT. FOLDER is the build
# result for boards. The root disk is an NVMe disk, as the kernel has no other disk driver built in; /dev/vda is the
# seed, /dev/vdb the data disk. Unlike on other machines, the file system uses write barriers: at each one, the emulator
# saves the positions of blocks in the copy-on-write file. Without that, a power cut would lose files.
board_start() {
  local emulator=$1/emulator disk=$MACHINE_DIR/disk.qcow2 data=()
  BOOT_TIMEOUT=$BOARD_BOOT_TIMEOUT SSH_TIMEOUT=$BOARD_SSH_TIMEOUT
  [ -f "$disk" ] || board_program "$1" /usr/bin/qemu-img create -q -f qcow2 -F raw -b "$2" "$disk"
  [ ! -f "$MACHINE_DIR/data.img" ] ||
    data=(-drive 'if=none,id=data,format=raw,cache=unsafe,file=data.img' -device 'virtio-blk-pci,drive=data')
  start_process "$MACHINE_DIR/kernel" "$MACHINE_DIR/console.log" nsenter --net="/run/netns/$NAMESPACE" \
    env -C "$MACHINE_DIR" "$emulator/lib64/ld-linux-x86-64.so.2" --library-path "$emulator/lib" \
    "$emulator/usr/bin/qemu-system-aarch64" -nodefaults -no-user-config -display none -serial stdio \
    -machine virt -cpu cortex-a53 -smp "$BOARD_PROCESSORS" -accel tcg,thread=multi -m "$MACHINE_MEMORY" \
    -drive if=none,id=root,format=qcow2,cache=unsafe,file=disk.qcow2 -device nvme,serial=root,drive=root \
    -drive if=none,id=seed,format=raw,readonly=on,file=seed.tar -device virtio-blk-pci,drive=seed "${data[@]}" \
    -netdev tap,id=cable,script=no,downscript=no,ifname="$(tap_of "$MACHINE_ADDRESS")" \
    -device virtio-net-pci,netdev=cable,romfile=,mac="$(mac_of "$MACHINE_ADDRESS")" \
    -kernel "$1/vmlinuz" -append "root=/dev/nvme0n1 rw rootwait console=ttyAMA0 quiet lsm= \
net.ifnames=0 systemd.hostname=$MACHINE systemd.machine_id=$(machine_id) systemd.show_status=auto"
}
