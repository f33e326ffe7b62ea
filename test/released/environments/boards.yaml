machines: { kind: existing }
ssh: { user: root, privateKeyFile: ~/.ssh/id_ed25519 }
hosts:
  network: { gateway: 192.168.1.1, prefixLength: 24 }
nodes:
  - { name: board1, role: manager, host: 192.168.1.153, address: 192.168.1.11 }
