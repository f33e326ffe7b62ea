/** A killed run, with the real Pulumi engine on simulated machines. test/matrix/failures/killed.test.ts has more moments. */
import { truncateSync } from 'node:fs';
import { endPulumiOf } from '../support/processes';
import { simulatedEnvironment, type SimulatedNode } from '../support/simulation/environment';
import { machinesForPulumi } from '../support/simulation/for-pulumi';

const { simulation, lan, key, createEnvironment } = machinesForPulumi();

it('up finishes a run that was killed when it had just formed the swarm, and undoes a killed join', async () => {
  for (const machine of simulation.addMachines(3)) machine.prepare();
  await lan.connect();
  const nodes = new Map<string, SimulatedNode>([
    ['n1', { role: 'manager' }],
    ['n2', { role: 'worker', labels: { zone: 'b' } }],
  ]);
  const environment = await createEnvironment('e2e-killed-up', simulatedEnvironment(lan.machines, key.path, nodes));
  const happens = (): void => {
    endPulumiOf(process.pid);
  };
  // Before the answer: the swarm exists, and the state has only a lock and a pending create.
  simulation.faults.add({ request: 'POST /swarm/init', when: 'after', happens });
  await expect(environment.command('up')).rejects.toThrow('exit status 137');
  // As if the kill had come while Pulumi wrote the state.
  truncateSync(new URL(`${environment.variables.PULUMI_BACKEND_URL}/.pulumi/stacks/swarm/e2e-killed-up.json.attrs`));

  await environment.command('up');

  expect(simulation.swarm.members.map(({ hostname, spec }) => ({ hostname, ...spec }))).toMatchObject([
    { hostname: 'n1', Role: 'manager', Availability: 'active' },
    { hostname: 'n2', Role: 'worker', Availability: 'active', Labels: { zone: 'b' } },
  ]);
  expect(simulation.record.steps.filter((step) => /^(init|join|leave|remove) /.test(step))).toEqual([
    'init on n1',
    'join n2 as worker',
  ]);
  expect(simulation.record.violations).toEqual([]);
  expect((await environment.state()).deployment).not.toHaveProperty('pending_operations');

  const declare = (): void => {
    environment.configure(simulatedEnvironment(lan.machines, key.path, nodes));
  };
  nodes.set('n3', { role: 'worker' });
  declare();
  simulation.faults.add({ request: 'POST /swarm/join', when: 'after', happens });
  await expect(environment.command('up')).rejects.toThrow('exit status 137');
  nodes.delete('n3');
  declare();
  await environment.command('up');
  expect(simulation.swarm.members.map(({ hostname }) => hostname)).toEqual(['n1', 'n2']);
});
