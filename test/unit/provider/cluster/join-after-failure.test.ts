import { SimulatedMachine } from '../../../support/simulation/machines/machine';
import type * as simulatedTime from '../../../support/simulated-time';
import { Scene } from '../../../support/simulation/scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

it.each([
  ['removes the nameless entry of an earlier join, which a new leader doesn’t see Down yet', 60, false],
  ['keeps the nameless entry of a join that somebody has just begun', 0, true],
])('a quick join %s', async (_, secondsAgo, isKept) => {
  const { simulation, nodes } = await Scene.start();
  const { swarm } = simulation;
  const nameless = swarm.add(new SimulatedMachine('', ''), { Role: 'worker', Availability: 'drain', Labels: {} });
  Object.assign(nameless, { hostname: '', createdAt: new Date(Date.now() - secondsAgo * 1000).toISOString() });
  jest.spyOn(nameless, 'state', 'get').mockReturnValue('unknown');
  for (const machine of simulation.addMachines(1)) machine.prepare();
  const wanted = simulation.machines.map(
    ({ name }, index) => [name, { role: index < 3 ? 'manager' : 'worker' }] as const,
  );
  expect(await nodes.up(new Map(wanted))).toEqual([]);
  expect(swarm.members.map(({ hostname }) => hostname).sort()).toEqual([
    ...(isKept ? [''] : []),
    ...wanted.map(([name]) => name),
  ]);
});
