# yaml-language-server: $schema=docs/environment.schema.json
# Three machines on this computer, made and removed by VirtualBox 7: a manager and two workers.
#
# Before the first run, on this computer (Linux or macOS, x86_64):
# 1. VirtualBox 7 with its kernel modules: https://www.virtualbox.org/wiki/Downloads
# 2. A cloud image, at the path below: Debian's "generic" (https://cloud.debian.org/images/cloud/) or Ubuntu's
#    (https://cloud-images.ubuntu.com/), as qcow2, vmdk, raw or ova. Compare its checksum with the published one, or give
#    that here as `checksum`: sha256:… or sha512:…
#
# Machines reach the outside through this computer, and each other and this computer by a host-only network, in which they
# have their addresses: http://192.168.56.11:4000/ and so on.
#    components/machines/virtualbox/vm list     lists them, with address and state
#    components/machines/virtualbox/vm stop     shuts them down, as before a restart of this computer
#    components/machines/virtualbox/vm start    starts those that are off
# The program makes the key that lets it in. To log in yourself, name a key of your own before the first `up`:
# ssh.privateKeyFile.
config:
  swarm:environment:
    machines:
      kind: virtualbox
      group: swarm
      subnet: 192.168.56
      image:
        file: ~/Downloads/debian-12-generic-amd64.qcow2
      memory: 1024 # MiB
      cpus: 1
      disk: 10240 # MiB
    nodes:
      - name: vm-manager
        role: manager
        address: 192.168.56.11
      - name: vm-worker1
        role: worker
        address: 192.168.56.12
      - name: vm-worker2
        role: worker
        address: 192.168.56.13
    stacks:
      dataapp:
        compose: stacks/dataapp/compose.yaml
        variables:
          DATASERVICE_IMAGE: vividbreeze/docker-tutorial:version1
