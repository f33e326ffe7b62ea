import { boards, complaints, type Keys, nodes } from '../../../support/complaints';
import { makeHome, PRIVATE_KEY, readYaml, removeHome } from '../../../support/environment-file';

test('a named known_hosts file has to exist, as any host key would be trusted otherwise', () => {
  const home = makeHome({ key: `${PRIVATE_KEY}key` });
  try {
    expect(complaints(boards(), home)).toEqual([
      'Pulumi.test.yaml: swarm:environment.ssh.knownHostsFile: HOME/known_hosts: no such file',
    ]);
    expect(complaints(boards({ ssh: '{ privateKeyFile: HOME/key }' }), home)).toEqual([]);
  } finally {
    removeHome(home);
  }
});

describe('a machine with only an ssh-rsa host key known', () => {
  const RSA = 'ssh-rsa AAAAB3NzaC1yc2EAAAADAQAB';
  const cause =
    "only an ssh-rsa host key is known for node1, with which Pulumi's command plugin can't connect to OpenSSH 8.8 and later; ";
  const comparison = '(first compare the fingerprint with the one shown on the machine)';
  const { SWARM_COMMAND_PLUGIN: before } = process.env;
  const machine = (more = ''): Keys => nodes(`name: node1, role: manager, address: 192.168.1.10${more}`);
  let home: string;
  beforeAll(() => {
    delete process.env.SWARM_COMMAND_PLUGIN;
    home = makeHome({ key: `${PRIVATE_KEY}key`, known_hosts: `192.168.1.10 ${RSA}\n`, empty: '' });
  });
  afterAll(() => {
    if (before === undefined) delete process.env.SWARM_COMMAND_PLUGIN;
    else process.env.SWARM_COMMAND_PLUGIN = before;
    removeHome(home);
  });

  const warnings = (changes = machine()) =>
    readYaml(boards(changes), home).warnings.map((line) => line.replaceAll(home, 'HOME'));

  it('gets a warning in preview, with the command to scan its other keys', () => {
    expect(warnings()).toEqual([
      `Pulumi.test.yaml: swarm:environment.nodes[0]: ${cause}add its other keys: ` +
        `ssh-keyscan -t ecdsa,ed25519 192.168.1.10 >> HOME/known_hosts ${comparison}`,
    ]);
    const pinned = {
      ssh: '{ privateKeyFile: HOME/key, knownHostsFile: HOME/empty }',
      ...machine(`, port: 2222, hostKey: ${RSA}`),
    };
    expect(warnings(pinned)).toEqual([
      `Pulumi.test.yaml: swarm:environment.nodes[0].hostKey: ${cause}set another of its keys: ` +
        `ssh-keyscan -t ecdsa,ed25519 -p 2222 192.168.1.10 ${comparison}`,
    ]);
  });

  it('gets no warning with the project’s own command plugin', () => {
    process.env.SWARM_COMMAND_PLUGIN = 'setup/command-plugin/pulumi-resource-command';
    expect(warnings()).toEqual([]);
  });
});
