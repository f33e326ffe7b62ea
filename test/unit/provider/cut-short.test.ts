/** What becomes of nodes when a run was cut short and the next one wants something else, on simulated machines. */
import { setTimeout as sleep } from 'node:timers/promises';
import type * as simulatedTime from '../../support/simulated-time';
import { type SimulatedNode } from '../../support/simulation/environment';
import { Deployment, type Wanted } from '../../support/simulation/in-process';
import { REAL } from '../../support/simulation/pace';
import { Refusal } from '../../support/simulation/docker/refusal';
import { Simulation } from '../../support/simulation/simulation';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

const manager: SimulatedNode = { role: 'manager' };
const worker: SimulatedNode = { role: 'worker' };
const wanted = (nodes: Record<string, SimulatedNode>): Wanted => new Map(Object.entries(nodes));
/** Machines that are ready to join: n1, n2 and so on. */
const machines = (count: number): { simulation: Simulation; deployment: Deployment } => {
  const simulation = new Simulation(REAL);
  for (const machine of simulation.addMachines(count)) machine.prepare();
  return { simulation, deployment: new Deployment(simulation) };
};

it('a node whose join has failed half-way leaves when it is removed from the program', async () => {
  const { simulation, deployment } = machines(2);
  const members = (): string[] => simulation.swarm.members.map(({ hostname }) => hostname);
  simulation.faults.add({
    machine: 'n2',
    request: 'POST /swarm/join',
    when: 'after',
    refusal: new Refusal(400, 'the connection was lost'),
  });
  expect(await deployment.up(wanted({ n1: manager, n2: worker }))).toHaveLength(1);
  expect(members()).toEqual(['n1', 'n2']);
  expect(await deployment.up(wanted({ n1: manager }))).toEqual([]);
  expect(members()).toEqual(['n1']);
  expect(simulation.record.violations).toEqual([]);
});

it('a join during which the manager dies leaves no stale entry', async () => {
  const { simulation, deployment } = machines(2);
  simulation.faults.add({
    machine: 'n2',
    request: 'POST /swarm/join',
    // What the engine meets with until another manager leads.
    delay: 15_000,
    happens: (machine) => {
      const entry = simulation.swarm.add(machine, { Role: 'worker', Availability: 'drain', Labels: {} });
      Object.assign(entry, { hostname: '' });
    },
  });
  expect(await deployment.up(wanted({ n1: manager, n2: worker }))).toEqual([]);
  expect(simulation.swarm.members.map(({ hostname }) => hostname)).toEqual(['n1', 'n2']);
});

it('a slow join doesn’t remove the entry of a failed join that may still complete', async () => {
  const { simulation, deployment } = machines(3);
  const request = 'POST /swarm/join';
  simulation.faults.add({
    ...{ machine: 'n2', request, when: 'after', refusal: new Refusal(400, 'the connection was lost') },
    happens: ({ membership }) => void Object.assign(membership?.member ?? {}, { hostname: '' }),
  });
  simulation.faults.add({ machine: 'n3', request, delay: 15_000 });
  expect(await deployment.up(wanted({ n1: manager, n2: worker, n3: worker }))).toHaveLength(1);
  expect(simulation.swarm.members.map(({ hostname }) => hostname)).toEqual(['n1', '', 'n3']);
});

it('a join that runs out of time says what to check', async () => {
  const { simulation, deployment } = machines(3);
  const refusal = new Refusal(503, 'Timeout was reached before node joined.');
  simulation.faults.add({ machine: 'n2', request: 'POST /swarm/join', refusal });
  const [failure] = await deployment.up(wanted({ n1: manager, n2: worker }));
  expect(String(failure)).toMatch(/fix: .*2377\/tcp .*sends from its advertise address/);
});

it('the next join removes the stale entry of a failed one', async () => {
  const { simulation, deployment } = machines(3);
  expect(await deployment.up(wanted({ n1: manager }))).toEqual([]);
  const entry = simulation.swarm.add(simulation.machine('n2'), { Role: 'worker', Availability: 'drain', Labels: {} });
  Object.assign(entry, { hostname: '' });
  entry.settle();
  await sleep(REAL.down);
  expect(await deployment.up(wanted({ n1: manager, n3: worker }))).toEqual([]);
  expect(simulation.swarm.members.map(({ hostname }) => hostname)).toEqual(['n1', 'n3']);
});
