/**
 * `make up` with `checkpoints: false`, killed before it has written the state, on simulated machines. Each test goes on from
 * where the one before has left the swarm.
 * @steps
 */
import { type Environment } from '../../support/environment';
import { endPulumiOf } from '../../support/processes';
import { type Fault } from '../../support/simulation/faults';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';

describe('a run without checkpoints that is killed', () => {
  const { simulation, lan, key, createEnvironment } = machinesForPulumi();
  let environment: Environment;

  /** Host keys are recorded on first contact. */
  const configure = (roles: Record<string, string>): void => {
    const machines = lan.machines.filter(({ name }) => name in roles);
    environment.configure({
      machines: { kind: 'existing' },
      ssh: { privateKeyFile: key.path },
      checkpoints: false,
      nodes: machines.map(({ name, host, port }) => ({ name, host, port, role: roles[name] })),
    });
  };
  const killAt = async (moment: Fault): Promise<void> => {
    const happens = (): void => {
      endPulumiOf(process.pid);
    };
    simulation.faults.add({ when: 'after', ...moment, happens });
    await expect(environment.command('up')).rejects.toThrow('exit status 137');
  };
  const expectSwarm = async (roles: Record<string, string>): Promise<void> => {
    const members = simulation.swarm.members.map(({ hostname, spec }) => [hostname, spec.Role, spec.Availability]);
    expect(members.sort()).toEqual(Object.entries(roles).map(([name, role]) => [name, role, 'active']));
    expect(simulation.swarms).toHaveLength(1);
    expect(simulation.record.violations).toEqual([]);
    expect(await environment.up()).toMatchObject({ succeeded: true, operations: [] });
  };

  beforeAll(async () => {
    simulation.addMachines(4);
    await lan.connect();
    environment = await createEnvironment('e2e-no-checkpoints', {});
  });

  it('refuses commands that would leave behind what it has created', async () => {
    configure({ n1: 'manager', n2: 'worker' });
    await killAt({ request: 'exec install' });
    await killAt({ request: 'POST /swarm/init' });
    await killAt({ request: 'POST /swarm/join' });
    expect(environment.stateFiles()).not.toContain('swarm:index:Cluster');
    await expect(environment.command('down')).rejects.toThrow('complete it first: setup/command up');
    configure({ n1: 'manager' });
    await expect(environment.command('up')).rejects.toThrow(
      'may have created parts that are no longer in the environment file: node n2\n',
    );
  });

  it('is completed by the next one, which trusts no host key a second time', async () => {
    configure({ n1: 'manager', n2: 'worker' });
    // That advice comes with each key that is trusted on first contact.
    expect(await environment.command('up')).not.toContain('to verify');
    await expectSwarm({ n1: 'manager', n2: 'worker' });
  });

  it('is completed when the only manager that the state knows has left the swarm', async () => {
    configure({ n2: 'worker', n3: 'manager' });
    await killAt({ request: 'POST /swarm/join' });
    await killAt({ request: 'POST /swarm/leave' });
    await killAt({ request: /^DELETE \/nodes\// });
    await environment.command('up');
    await expectSwarm({ n2: 'worker', n3: 'manager' });
  });

  it('writes the state after Ctrl-C', async () => {
    configure({ n2: 'worker', n3: 'manager', n4: 'worker' });
    simulation.faults.add({ request: 'exec install', delay: 2000 });
    await environment.cutOff('up', /Engine n4 creating/, 'SIGINT');
    expect(environment.stateFiles()).toContain('swarm:index:Host::n4');
    await environment.command('down');
    expect(simulation.machines.filter(({ membership }) => membership)).toEqual([]);
  });
});
