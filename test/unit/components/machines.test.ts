import { runPreflight } from '../../../components/hosts';
import {
  ExistingMachine,
  MachineFactory,
  readHostKey,
  type JumpHostArgs,
  type UnsettledMachine,
} from '../../../components/machines';
import { record, secret, UNKNOWN, valueOf } from '../../support/record';
import { connectionTo, labOutputs, umlMachine } from '../../support/machines';

const node1 = (ports: number[] = [80]) => umlMachine('node1', '10.77.0.11', ports);

describe('an existing machine', () => {
  it('is reached where its connection says, and creates no resource', async () => {
    const { result, ids } = await record(
      () => new ExistingMachine('board', { address: '192.168.1.100', connection: connectionTo('board.lan') }),
    );
    expect(ids).toEqual(['machines:Existing board']);
    expect(result).toMatchObject({ name: 'board', address: '192.168.1.100', endpoint: 'board.lan' });
    expect(result.connection).toMatchObject({ host: 'board.lan', user: 'root' });
  });

  describe('that gets a fixed address', () => {
    const network = { prefixLength: 24, gateway: '192.168.1.1', nameservers: ['192.168.1.1'] };
    const found = (foundAt: string) => () => {
      const connection = connectionTo(foundAt);
      const machine = new ExistingMachine('board', { address: '192.168.1.100', connection, network });
      return runPreflight('test', [{ role: 'worker' as const, machine }], {}).machines[0]?.machine;
    };

    it('is checked at its current address, and reached at the fixed one afterwards', async () => {
      for (const preview of [false, true]) {
        const recording = await record(found('192.168.1.57'), { preview });
        expect(recording.get('Preflight test').inputs.machines).toMatchObject([
          { connection: { host: '192.168.1.100' }, comesTo: { prefixLength: 24, foundAt: '192.168.1.57' } },
        ]);
        const { inputs, parent, dependsOn } = recording.get('StaticAddress board');
        expect([parent, dependsOn]).toEqual(['machines:Existing board', ['Preflight test']]);
        expect(inputs).toMatchObject({ ...network, name: 'board', address: '192.168.1.100', foundAt: '192.168.1.57' });
        expect(inputs.connection).toMatchObject({ host: '192.168.1.100', hostKey: 'ssh-ed25519 192.168.1.57' });
        expect(recording.result?.endpoint).toBe('192.168.1.100');
        expect(await valueOf(recording.result?.connection.host)).toBe('192.168.1.100');
      }
    });

    it('has no former address in the preflight if its host is the fixed one', async () => {
      const recording = await record(found('192.168.1.100'));
      expect(recording.get('Preflight test').inputs.machines).toMatchObject([{ comesTo: { prefixLength: 24 } }]);
      expect(JSON.stringify(recording.registrations)).not.toContain('foundAt');
    });
  });

  const unpinned = { host: 'board.lan', port: 22, user: 'root', privateKey: 'the key' };
  const learned = { outputs: () => ({ hostKey: 'ssh-ed25519 AAAA', found: { board: { address: '10.0.0.1' } } }) };
  const settled = () => {
    const machine = new ExistingMachine('board', { connection: unpinned });
    return runPreflight('test', [{ role: 'worker' as const, machine }], {}).machines[0]?.machine;
  };

  it('without a given host key has it recorded on first contact, by a resource without a login', async () => {
    const machine = () =>
      new ExistingMachine('board', { address: '10.0.0.1', connection: unpinned, knownHostKeys: ['ssh-ed25519 AAAA'] });
    const { result, ...recording } = await record(machine, learned);
    expect(await valueOf(result.connection.hostKey)).toBe('ssh-ed25519 AAAA');
    const key = recording.registrations.find(({ id }) => id === 'HostKey board');
    expect(key?.inputs).toEqual({
      name: 'board',
      connection: { host: 'board.lan', port: 22 },
      known: ['ssh-ed25519 AAAA'],
    });
  });

  it('without a given address gets its advertise address from the preflight', async () => {
    const recording = await record(settled, learned);
    expect(await valueOf(recording.result?.address)).toBe('10.0.0.1');
    const { inputs, dependsOn } = recording.get('Preflight test');
    const connection = { ...unpinned, privateKey: secret('the key'), hostKey: 'ssh-ed25519 AAAA' };
    expect(inputs.machines).toEqual([{ name: 'board', role: 'worker', connection }]);
    expect(dependsOn).toEqual(['HostKey board']);
  });

  it('has an unknown host key and address in the first preview, and all else known', async () => {
    const { result } = await record(settled, { preview: true });
    const { hostKey, host } = result?.connection ?? {};
    expect([await valueOf(hostKey), await valueOf(result?.address), host]).toEqual([UNKNOWN, UNKNOWN, 'board.lan']);
  });

  it('is not deleted with the environment', async () => {
    const { result } = await record(
      (): UnsettledMachine =>
        new ExistingMachine('board', { address: '10.0.0.1', connection: connectionTo('10.0.0.1') }),
    );
    expect(result.madeBy).toBeUndefined();
  });
});

describe('a uml machine', () => {
  it('is made and removed by the lab, at addresses that follow from its own', async () => {
    const recording = await record(node1, { outputs: labOutputs });
    expect(recording.get('local:Command node1')).toEqual({
      id: 'local:Command node1',
      parent: 'machines:Uml node1',
      dependsOn: ['local:Command lab-dev'],
      valuesFrom: {},
      deletedBeforeReplaced: true,
      inputs: {
        create: './lab/lab machine up',
        update: './lab/lab machine up',
        delete: './lab/lab machine down',
        environment: {
          LAB: 'dev',
          LAB_SUBNET: '10.77.0',
          MACHINE: 'node1',
          MACHINE_ADDRESS: '10.77.0.11',
          MACHINE_FORWARD: '127.77.0.11',
          MACHINE_MEMORY: '768',
          MACHINE_DISK: '4096',
        },
        triggers: ['dev', '10.77.0.11'],
        addPreviousOutputInEnv: false,
      },
    });
  });

  it('is reached over SSH at its forward, with the host key that the lab prints', async () => {
    const { result } = await record(node1, { outputs: labOutputs });
    expect(result.endpoint).toBe('127.77.0.11');
    const { privateKey, hostKey, ...plain } = result.connection;
    expect(plain).toEqual({ host: '127.77.0.11', port: 22, user: 'root' });
    expect(await valueOf(hostKey)).toBe('ssh-ed25519 AAAA');
    expect(await valueOf(privateKey)).toEqual(secret('the key'));
  });

  it('has an unknown host key in a preview, and everything else known', async () => {
    const { result } = await record(node1, { preview: true });
    const { hostKey, host, port } = result.connection;
    expect([await valueOf(hostKey), await valueOf(host), await valueOf(port)]).toEqual([UNKNOWN, '127.77.0.11', 22]);
  });

  it('is the same machine when only its forwarded ports change', async () => {
    const before = await record(() => node1([80]), { outputs: labOutputs });
    const after = await record(() => node1([80, 8080]), { outputs: labOutputs });
    expect(after.get('local:Command node1')).toEqual(before.get('local:Command node1'));
    const forwards = after.get('local:Command node1-ports');
    expect(forwards.inputs.environment).toMatchObject({ MACHINE: 'node1', MACHINE_PORTS: '22 80 8080' });
    expect(forwards.dependsOn).toEqual(['local:Command node1']);
  });

  it('fails with the lab’s output if that has no host key', () => {
    expect(() => readHostKey('{"name":"node1"}')).toThrow(/no host key: \{"name":"node1"\}/);
  });
});

describe('machines behind a jump host', () => {
  const jump = (host: string, hostKey?: string) => ({ connection: { host, port: 22, password: 'word', hostKey } });
  const machines = (declarations: [string, JumpHostArgs][]) => () => {
    const factory = new MachineFactory();
    return declarations.map(([name, jumpHost]) =>
      factory.create({ kind: 'existing', name, address: '10.0.0.1', connection: connectionTo(name), jumpHost }),
    );
  };

  it('know its host key, recorded once for all of them', async () => {
    const recording = await record(
      machines([
        ['node1', jump('gate.lan')],
        ['node2', jump('gate.lan')],
        ['node3', jump('other.lan')],
      ]),
      { outputs: ({ name }) => ({ hostKey: `key of ${name}` }) },
    );
    expect(recording.ids.filter((id) => id.startsWith('HostKey'))).toEqual([
      'HostKey jump-gate.lan',
      'HostKey jump-other.lan',
    ]);
    const keys = recording.result.map(({ connection }) => valueOf(connection.proxy?.hostKey));
    expect(await Promise.all(keys)).toEqual(['key of jump-gate.lan', 'key of jump-gate.lan', 'key of jump-other.lan']);
  });

  it('know the host key that it is given', async () => {
    const recording = await record(machines([['node1', jump('gate.lan', 'ssh-ed25519 AAAA')]]));
    expect(recording.ids).toEqual(['machines:Existing node1']);
    expect(recording.result[0]?.connection.proxy).toMatchObject({ host: 'gate.lan', hostKey: 'ssh-ed25519 AAAA' });
  });
});

describe('machines', () => {
  const lab = { kind: 'uml', subnet: '10.77.0', memory: 768, disk: 4096, ports: [], login: {} } as const;

  it('of one lab share its network, made before them and removed after them', async () => {
    const recording = await record(
      () => {
        const factory = new MachineFactory();
        factory.create({ ...lab, name: 'node1', lab: 'dev', address: '10.77.0.11' });
        factory.create({ ...lab, name: 'node2', lab: 'dev', address: '10.77.0.12' });
      },
      { outputs: labOutputs },
    );
    expect(recording.ids.filter((id) => id.includes('lab-dev'))).toEqual([
      'local:Command lab-dev',
      'machines:UmlNetwork lab-dev',
    ]);
    expect(recording.get('local:Command lab-dev').inputs).toEqual({
      create: './lab/lab network up',
      update: './lab/lab network up',
      delete: './lab/lab network down',
      environment: { LAB: 'dev', LAB_SUBNET: '10.77.0' },
      addPreviousOutputInEnv: false,
    });
    expect(recording.get('local:Command node2').dependsOn).toEqual(['local:Command lab-dev']);
  });

  it('do not depend on each other', async () => {
    const one = (names: string[]) =>
      record(
        () => {
          const factory = new MachineFactory();
          for (const name of names)
            factory.create({ ...lab, name, lab: 'dev', address: `10.77.0.1${name.at(-1) ?? ''}` });
        },
        { outputs: labOutputs },
      );
    const [alone, among] = [await one(['node2']), await one(['node3', 'node2', 'node1'])];
    expect(among.get('local:Command node2')).toEqual(alone.get('local:Command node2'));
  });
});
