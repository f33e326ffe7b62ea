/**
 * The firewall that existing machines get by default, with the real Pulumi engine on simulated machines.
 * @steps
 */
import { type Environment, succeed } from '../../support/environment';
import { join } from '../../support/simulation/docker/membership';
import { simulatedEnvironment } from '../../support/simulation/environment';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';

const { simulation, lan, key, createEnvironment } = machinesForPulumi();
let environment: Environment;

const fileWith = (hosts: object): object => ({
  ...simulatedEnvironment(lan.machines, key.path, new Map([['n1', { role: 'manager' }]])),
  hosts,
});

beforeAll(async () => {
  for (const machine of simulation.addMachines(2)) machine.prepare();
  await lan.connect();
  environment = await createEnvironment('e2e-firewall', fileWith({ firewall: false }));
  succeed(await environment.up());
  const RemoteAddrs = [`${simulation.machine('n1').address}:2377`];
  join(simulation, simulation.machine('n2'), { RemoteAddrs, JoinToken: simulation.swarm.tokens.Worker });
});

it('is refused before any change while it would shut out a node that was joined by hand', async () => {
  const before = [...simulation.machine('n1').partsSetUp];
  environment.configure(fileWith({}));
  const { succeeded, text } = await environment.up();
  expect(text).toMatch(
    /would shut the node n2 out of the swarm\s+to keep: under nodes: .*\s+to keep: .* under allow: - \{ from: \[10.64.1.2\] \}/,
  );
  expect([succeeded, simulation.machine('n1').partsSetUp]).toEqual([false, before]);
});

it('is set up with the printed rule', async () => {
  environment.configure(fileWith({ firewall: { allow: [{ from: ['10.64.1.2'] }] } }));
  expect(succeed(await environment.up()).text).not.toContain('warning');
  expect(simulation.machine('n1').partsSetUp).toContain('firewall');
});
