import { Host, type HostArgs } from '../../../components/hosts';
import type { Machine } from '../../../components/machines';
import { joinScripts, type HostScript } from '../../../core/hosts/script';
import type { ConnectionArgs } from '../../../components/resources';
import { existingMachine, labOutputs, managerAt, preflightOf, umlMachine } from '../../support/machines';
import { record, secret, UNKNOWN } from '../../support/record';

const managers = [managerAt('node1', '10.0.0.1')];
const daemon = { 'insecure-registries': ['registry.lab:5000'] };

describe('a host', () => {
  const hostOf = (machine: Machine, more: Partial<HostArgs> = {}) =>
    new Host(machine.name, { machine, preflight: more.preflight ?? preflightOf(machine), managers, ...more });
  const host = () => hostOf(existingMachine('node2', '10.0.0.2'), { engine: { daemon } });

  it('is not changed before all machines have passed preflight', async () => {
    const recording = await record(() => {
      const machines = [existingMachine('node1', '10.0.0.1'), existingMachine('node2', '10.0.0.2')];
      const preflight = preflightOf(...machines);
      return machines.map((machine) => hostOf(machine, { preflight }));
    });
    expect(recording.get('Preflight test').inputs.machines).toMatchObject([{ name: 'node1' }, { name: 'node2' }]);
    expect(recording.get('Preflight test').dependsOn).toEqual([]);
    for (const name of ['node1', 'node2']) {
      expect(recording.get(`Host ${name}`).dependsOn).toEqual(['Preflight test']);
    }
  });

  it('is set up by the provider, which has a connection to it already', async () => {
    const recording = await record(host);
    expect(recording.ids.filter((id) => id.includes('Command'))).toEqual([]);
    expect(recording.get('Host node2').inputs).toEqual({
      name: 'node2',
      connection: {
        host: '10.0.0.2',
        port: 22,
        user: 'root',
        privateKey: secret('key of 10.0.0.2'),
        hostKey: 'ssh-ed25519 10.0.0.2',
      },
      hostname: 'node2',
      kernelModules: [],
      sysctl: {},
    });
  });

  it('gets Docker after its set-up, with the environment’s settings', async () => {
    const recording = await record(host);
    const engine = recording.get('Engine node2');
    expect(engine.parent).toBe('hosts:Host node2');
    expect(engine.dependsOn).toEqual(['Host node2']);
    expect(engine.inputs).toEqual({
      name: 'node2',
      connection: {
        host: '10.0.0.2',
        port: 22,
        user: 'root',
        privateKey: secret('key of 10.0.0.2'),
        hostKey: 'ssh-ed25519 10.0.0.2',
      },
      daemon,
      managers: [
        {
          name: 'node1',
          address: '10.0.0.1',
          connection: {
            host: '10.0.0.1',
            port: 22,
            user: 'root',
            privateKey: secret('key of 10.0.0.1'),
            hostKey: 'ssh-ed25519 10.0.0.1',
          },
        },
      ],
    });
  });

  it('passes the time limits on', async () => {
    const limits = { drainSeconds: 600 };
    const patient = () => hostOf(existingMachine('node2', '10.0.0.2'), { limits });
    const recording = await record(patient);
    for (const type of ['Engine', 'Host']) expect(recording.get(`${type} node2`).inputs.limits).toEqual(limits);
  });

  it('runs the program’s own scripts before Docker is installed, or independently of it', async () => {
    const own = { concerns: [{ script: 'before\n' }], memberConcerns: [{ script: 'beside\n' }] };
    const recording = await record(() => hostOf(existingMachine('node2', '10.0.0.2'), own));
    const [before, beside] = ['node2', 'node2-members'].map((name) => recording.get(`remote:Command ${name}`));
    expect(before?.inputs.stdin).toBe(joinScripts('node2', own.concerns));
    expect(beside?.inputs.stdin).toBe(joinScripts('node2', own.memberConcerns));
    expect([before?.dependsOn, beside?.dependsOn]).toEqual([['Host node2'], ['remote:Command node2']]);
    expect(recording.get('Engine node2').dependsOn).toEqual(['remote:Command node2']);
  });

  describe('whose user is not root', () => {
    const concerns: HostScript[] = [{ script: 'echo\n' }];
    const commandOn = async (login: Omit<Partial<ConnectionArgs>, 'host'>): Promise<Record<string, unknown>> => {
      const recording = await record(() => hostOf(existingMachine('node2', '10.0.0.2', login), { concerns }));
      const { connection } = recording.get('Engine node2').inputs;
      expect(recording.get('Host node2').inputs.connection).toEqual(connection);
      return { ...recording.get('remote:Command node2').inputs, ofProvider: connection };
    };

    it('has scripts run through sudo', async () => {
      const command = await commandOn({ user: 'odroid', sudo: true });
      expect(command).toMatchObject({
        create: "sudo -n -- sh -c 'timeout -k 30 1800 bash --norc -s'",
        stdin: joinScripts('node2', concerns),
        connection: { value: { user: 'odroid' } },
        ofProvider: { user: 'odroid', sudo: true },
      });
      expect(command).not.toHaveProperty('connection.value.sudo');
    });

    it.each([{ client: 'openssh' as const }, { privateKeyFile: 'key.pub', agentSocketPath: '/agent' }])(
      'has scripts run by the provider if the plugin can not log in: %j',
      async (login) => {
        const recording = await record(() => hostOf(existingMachine('node2', '10.0.0.2', login), { concerns }));
        expect(recording.ids.filter((id) => id.includes('Command'))).toEqual([]);
        const script = joinScripts('node2', concerns);
        expect(recording.get('Script node2').inputs).toMatchObject({ name: 'node2', connection: login, script });
        expect(recording.get('Engine node2').dependsOn).toContain('Script node2');
      },
    );

    it('gives the plugin no setting that it lacks', async () => {
      expect(await commandOn({ knownHostsFile: 'hosts' })).not.toHaveProperty('connection.value.knownHostsFile');
    });

    it('gives sudo its password on standard input, where nothing shows it', async () => {
      const command = await commandOn({ user: 'odroid', sudo: true, sudoPassword: 'word' });
      expect(command).toMatchObject({
        stdin: secret(`word\n\n${joinScripts('node2', concerns)}`),
        ofProvider: { sudo: true, sudoPassword: secret('word') },
      });
      expect(command.create).toMatch(/^sudo -S -p '' -- sh -c '.*; timeout .* bash --norc -s'$/);
      expect(command).not.toHaveProperty('connection.value.sudoPassword');
    });
  });

  it('waits for its machine, and is deleted and replaced with it', async () => {
    const recording = await record(() => hostOf(umlMachine('node1', '10.77.0.11')), {
      outputs: labOutputs,
    });
    const [system, engine] = [recording.get('Host node1'), recording.get('Engine node1')];
    expect(system.dependsOn).toEqual(['Preflight test', 'local:Command node1']);
    for (const { deletedWith, replacedWith } of [system, engine]) {
      expect([deletedWith, replacedWith]).toEqual(['local:Command node1', ['local:Command node1']]);
    }
  });

  it('stays as it is when its machine outlives the environment', async () => {
    const recording = await record(host);
    expect(recording.get('Engine node2').deletedWith).toBeUndefined();
  });

  it('shows in a preview all but the host key of a machine that is still to be made', async () => {
    const recording = await record(() => hostOf(umlMachine('node1', '10.77.0.11')), {
      preview: true,
    });
    expect(recording.get('Engine node1').inputs).toMatchObject({
      name: 'node1',
      connection: { host: '127.77.0.11', user: 'root', privateKey: secret('the key'), hostKey: UNKNOWN },
    });
  });
});
