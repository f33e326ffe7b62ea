machines:
  kind: virtualbox
  group: released
  subnet: 192.168.56
  image: { file: /images/debian.qcow2 }
hosts:
  entries: true
  sshKeys: [root]
nodes:
  - { name: vm1, role: manager, address: 192.168.56.11 }
  - { name: vm2, role: worker, address: 192.168.56.12 }
