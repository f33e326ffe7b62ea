# yaml-language-server: $schema=docs/environment.schema.json
# Five ODROID-C2 boards that are there already: nothing about the boards themselves is created or destroyed.
#
# Write Debian or Ubuntu, with a kernel for containers, to each board's card. `lsblk` shows its name. This erases the card:
#   xzcat image.img.xz | sudo dd of=/dev/sdX bs=4M conv=fsync status=progress
# Log in as the image's user, and change the default password.
#
# Format and mount the first board's SSD, here sda. This erases the SSD:
#   sudo mkfs.ext4 /dev/sda
#   sudo mkdir -p /srv/share
#   echo "UUID=$(sudo blkid -s UUID -o value /dev/sda) /srv/share ext4 defaults,nofail 0 2" | sudo tee -a /etc/fstab
#   sudo mount /srv/share
#
# Before the first run, a key on this computer that the boards let root in with: ~/.ssh/id_ed25519, or another one named
# by ssh.privateKeyFile.
#   ssh-keygen -t ed25519; ssh-copy-id root@192.168.1.100       (and so on for every board)
#
# The boards' host keys are those of ~/.ssh/known_hosts, which ssh-copy-id has filled. The key of a board that is not in
# there is recorded on first contact, its fingerprint shown, and checked from then on. To be sure from the start, compare
# with what each board's own console says to `ssh-keygen -l -f /etc/ssh/ssh_host_ecdsa_key.pub`; or pin a key here, by
# `hostKey: <type> <base64>` at a node (docs/machines.md).
config:
  swarm:environment:
    machines:
      kind: existing
      architecture: arm64
    ssh:
      user: root
    hosts:
      # The boards know one another by name, and these users log in from each to each. All boards have to have them.
      entries: true
      sshKeys: [root, odroid]
      packages: [dnsutils]
      # The first board shares its SSD, which has to be mounted at /srv/share before the first run (see above). Without
      # an SSD, take out `nfs`: set-up would stop at that board.
      nfs:
        server: c2-swarm-00
        exports:
          - path: /srv/share
            options: [rw, sync, no_subtree_check, mountpoint]
        mounts:
          - source: /srv/share
            target: /mnt/share
    nodes:
      - name: c2-swarm-00
        role: manager
        address: 192.168.1.100
        packages: [curl, pssh]
      - name: c2-swarm-01
        role: worker
        address: 192.168.1.101
      - name: c2-swarm-02
        role: worker
        address: 192.168.1.102
      - name: c2-swarm-03
        role: worker
        address: 192.168.1.103
      - name: c2-swarm-04
        role: worker
        address: 192.168.1.104
    # One node builds these and the others get a copy, so there is no registry to set up (docs/images.md).
    images:
      httpd:
        context: stacks/home/httpd
      visualizer:
        context: stacks/home/visualizer
    stacks:
      home:
        compose: stacks/home/compose.yaml
        images:
          HTTPD_IMAGE: httpd
          VISUALIZER_IMAGE: visualizer
