import * as pulumi from '@pulumi/pulumi';
import { parse } from 'yaml';
import { MachineFactory, type MachineDeclaration, type VirtualBoxLogin } from '../../../components/machines';
import { keyPairOutputs, preflightOf, virtualBoxDeclaration } from '../../support/machines';
import { record, Secret, secret, UNKNOWN, valueOf, type Recording } from '../../support/record';

const manager = (login: VirtualBoxLogin = { user: 'root' }) => ({
  ...virtualBoxDeclaration('vm-manager', '192.168.56.11'),
  login,
});
const create = (...declarations: MachineDeclaration[]) => {
  const factory = new MachineFactory();
  return declarations.map((declaration) => factory.create(declaration));
};
const deploy = (...declarations: MachineDeclaration[]) =>
  record(() => create(...declarations), { outputs: keyPairOutputs });

/** The user data that a machine was given. */
function userDataOf(recording: Recording<unknown>): Record<string, unknown> {
  const { stdin } = recording.get('local:Command vm-manager').inputs;
  return parse((stdin as Secret).value as string) as Record<string, unknown>;
}

describe('a machine on VirtualBox', () => {
  it('is created and removed by the script, with the settings for its first boot', async () => {
    const recording = await deploy(manager());
    const { inputs, ...registration } = recording.get('local:Command vm-manager');
    expect(registration).toMatchObject({
      parent: 'machines:VirtualBox vm-manager',
      dependsOn: expect.arrayContaining(['local:Command virtualbox-swarm']) as string[],
      deletedBeforeReplaced: true,
    });
    expect(inputs).toMatchObject({
      create: './components/machines/virtualbox/vm machine up',
      update: './components/machines/virtualbox/vm machine up',
      delete: './components/machines/virtualbox/vm machine down',
      triggers: ['swarm', '192.168.56.11'],
      environment: {
        VM_GROUP: 'swarm',
        VM_SUBNET: '192.168.56',
        MACHINE: 'vm-manager',
        MACHINE_ADDRESS: '192.168.56.11',
        MACHINE_MEMORY: '1024',
        MACHINE_CPUS: '2',
        MACHINE_DISK: '10240',
        MACHINE_HOST_KEY: 'ssh-ed25519 AAAAvm-manager',
      },
    });
    expect(userDataOf(recording)).toMatchObject({
      users: [{ name: 'root', ssh_authorized_keys: ['ssh-ed25519 AAAAvirtualbox-swarm virtualbox-swarm'] }],
      ssh_keys: { ed25519_private: 'private key of vm-manager' },
    });
  });

  it('has its private keys in no input that is shown, nor in any command line', async () => {
    const { registrations } = await deploy(manager());
    const shown = JSON.stringify(registrations, (_key, value: unknown) => (value instanceof Secret ? 'secret' : value));
    expect(shown).not.toContain('private key of');
    expect(shown).toContain('"stdin":"secret"');
  });

  it('is reached at its address, with the host key that it was given, once it is up', async () => {
    const { result } = await deploy(manager());
    const { privateKey, hostKey, instanceId: _, ...plain } = result[0]?.connection ?? {};
    expect(plain).toEqual({ host: '192.168.56.11', port: 22, user: 'root' });
    expect(await valueOf(hostKey ?? '')).toBe('ssh-ed25519 AAAAvm-manager');
    expect(await valueOf(privateKey ?? '')).toEqual(secret('private key of virtualbox-swarm'));
  });

  it('is known by its UUID, as an update may have created it again', async () => {
    const outputs: typeof keyPairOutputs = (resource) => ({ ...keyPairOutputs(resource), stdout: 'a-uuid\n' });
    const { result } = await record(() => create(manager()), { outputs });
    expect(await valueOf(result[0]?.connection.instanceId)).toBe('a-uuid');
  });

  it('is waited for by whatever uses its connection', async () => {
    const program = () => {
      const [machine] = create(manager());
      if (machine) preflightOf(machine);
    };
    const recording = await record(program, { outputs: keyPairOutputs });
    expect(recording.get('Preflight test').valuesFrom.machines).toContain('local:Command vm-manager');
  });

  it('accepts the user’s own key, in which case the program generates none', async () => {
    const key = { publicKey: 'ssh-ed25519 AAAA person', privateKey: pulumi.secret('mine') };
    const recording = await deploy(manager({ user: 'ada', key }));
    expect(recording.ids.filter((id) => id.startsWith('KeyPair'))).toEqual(['KeyPair vm-manager']);
    expect(userDataOf(recording).users).toMatchObject([{ name: 'ada', ssh_authorized_keys: [key.publicKey] }]);
    const { user, sudo, privateKey } = recording.result[0]?.connection ?? {};
    expect([user, sudo, await valueOf(privateKey ?? '')]).toEqual(['ada', true, secret('mine')]);
  });

  it('has in a preview everything known but its keys', async () => {
    const recording = await record(() => create(manager()), { preview: true });
    const { environment, stdin } = recording.get('local:Command vm-manager').inputs;
    expect(stdin).toEqual(UNKNOWN);
    expect(environment).toMatchObject({ MACHINE_ADDRESS: '192.168.56.11', MACHINE_HOST_KEY: UNKNOWN });
    expect(recording.result[0]?.endpoint).toBe('192.168.56.11');
  });
});

describe('machines on VirtualBox', () => {
  const worker = virtualBoxDeclaration('vm-worker1', '192.168.56.12');

  it('of one group share network, disk and login', async () => {
    const recording = await deploy(manager(), worker);
    expect(recording.get('local:Command virtualbox-swarm').inputs).toEqual({
      create: './components/machines/virtualbox/vm group up',
      update: './components/machines/virtualbox/vm group up',
      delete: './components/machines/virtualbox/vm group down',
      environment: {
        VM_GROUP: 'swarm',
        VM_SUBNET: '192.168.56',
        VM_IMAGE_FILE: '~/image.qcow2',
        VM_IMAGE_URL: '',
        VM_IMAGE_CHECKSUM: '',
      },
      triggers: ['swarm'],
      addPreviousOutputInEnv: false,
    });
    expect(recording.ids.filter((id) => id.startsWith('KeyPair'))).toEqual([
      'KeyPair virtualbox-swarm',
      'KeyPair vm-manager',
      'KeyPair vm-worker1',
    ]);
  });

  it('do not depend on each other', async () => {
    const alone = await deploy(worker);
    const among = await deploy(manager(), worker);
    expect(among.get('local:Command vm-worker1')).toEqual(alone.get('local:Command vm-worker1'));
  });
});
