import { Host, type HostArgs } from '../../../components/hosts';
import type { Machine } from '../../../components/machines';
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

  it('logs in for its set-up and its engine as its machine says, with the password of sudo as a secret', async () => {
    const login = { user: 'odroid', sudo: true, sudoPassword: 'word' };
    const recording = await record(() => hostOf(existingMachine('node2', '10.0.0.2', login)));
    for (const type of ['Engine', 'Host'])
      expect(recording.get(`${type} node2`).inputs.connection).toMatchObject({
        ...login,
        sudoPassword: secret('word'),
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
