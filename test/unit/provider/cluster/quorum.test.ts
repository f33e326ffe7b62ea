/** Swarms that have lost managers for good, on simulated machines, in simulated time. */
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../../core/errors';
import type * as simulatedTime from '../../../support/simulated-time';
import { Deployment, type Wanted } from '../../../support/simulation/in-process';
import { REAL } from '../../../support/simulation/pace';
import { Refusal } from '../../../support/simulation/docker/refusal';
import { Simulation } from '../../../support/simulation/simulation';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const managers = (...names: string[]): Wanted => new Map(names.map((name) => [name, { role: 'manager' }]));

describe('a swarm whose managers are lost for good', () => {
  let simulation: Simulation;
  let deployment: Deployment;

  const begin = async (...names: string[]): Promise<void> => {
    simulation = new Simulation(REAL);
    for (const machine of simulation.addMachines(6)) machine.prepare();
    deployment = new Deployment(simulation);
    expect(await deployment.up(managers(...names))).toEqual([]);
  };
  const lose = (...names: string[]): void => {
    for (const name of names) simulation.machine(name).setPower('off');
  };
  /** One run. @returns what was refused */
  const up = async (...names: string[]): Promise<string> =>
    (await deployment.up(managers(...names))).map(messageOf).join('\n');
  const upWithout = async (...names: string[]): Promise<string> => {
    process.env.SWARM_ALLOW_QUORUM_LOSS = 'test';
    return up(...names).finally(() => delete process.env.SWARM_ALLOW_QUORUM_LOSS);
  };
  const members = (): string[] =>
    simulation.swarm.members.map(({ machine, isManager }) => `${machine.name}${isManager ? ' manager' : ''}`).sort();
  const steps = (): string[] => [...simulation.record.steps];

  afterEach(() => {
    expect(simulation.record.violations).toEqual([]);
  });

  it('is left unchanged without the user’s consent, and the error has the arithmetic', async () => {
    await begin('n1', 'n2', 'n3');
    lose('n2', 'n3');
    const before = steps();
    const refusal = await up('n1');
    expect(refusal).toMatch(/failed: only n1 can recover the swarm: 3 managers, 1 reachable now, 2 needed\n/);
    expect(refusal).toMatch(
      /fix: start the managers that are down, or continue without them .*: SWARM_ALLOW_QUORUM_LOSS=test setup\/command up test/,
    );
    expect(steps()).toEqual(before);
    expect(simulation.swarm.forced).toEqual([]);
  });

  it('is not given up while one of them may be started again', async () => {
    await begin('n1', 'n2', 'n3');
    lose('n2');
    simulation.machine('n3').setEngine('down');
    expect(await upWithout('n1')).toMatch(
      /the engines of all machines .* last state: no answer from n3\n\s+fix: start Docker/,
    );
    expect(simulation.swarm.forced).toEqual([]);
  });

  it('is recovered from the remaining manager, and then changed as the file says', async () => {
    await begin('n1', 'n2', 'n3');
    const { id } = simulation.swarm;
    lose('n1', 'n2');
    expect(await upWithout('n3', 'n4', 'n5')).toBe('');
    expect(members()).toEqual(['n3 manager', 'n4 manager', 'n5 manager']);
    expect(simulation.swarm).toMatchObject({ id, forced: ['n3'] });
    const done = steps();
    expect([await up('n3', 'n4', 'n5'), await upWithout('n3', 'n4', 'n5')]).toEqual(['', '']);
    expect(steps()).toEqual(done);
    expect(simulation.swarm.forced).toEqual(['n3']);
  });

  it('is recovered though the file still names the lost ones, which join again if they come back', async () => {
    await begin('n1', 'n2', 'n3');
    lose('n1', 'n2');
    expect(await upWithout('n1', 'n2', 'n3')).toBe('');
    expect(members()).toEqual(['n1', 'n2', 'n3 manager']);
    simulation.machine('n1').setPower('on');
    simulation.machine('n2').setPower('on');
    await sleep(REAL.rejoin);
    expect(await up('n1', 'n2', 'n3')).toBe('');
    expect(members()).toEqual(['n1 manager', 'n2 manager', 'n3 manager']);
  });

  it('is recovered from the manager with the newest state, and other running ones follow by themselves', async () => {
    await begin('n1', 'n2', 'n3', 'n4', 'n5');
    lose('n1', 'n2', 'n3');
    simulation.machine('n5').commit = 101;
    expect(await upWithout('n4', 'n5', 'n6')).toBe('');
    expect(members()).toEqual(['n4 manager', 'n5 manager', 'n6 manager']);
    expect(simulation.swarm.forced).toEqual(['n5']);
  });

  it.each(['before', 'after'] as const)(
    'is recovered by the next run if one is interrupted %s force-new-cluster',
    async (when) => {
      await begin('n1', 'n2', 'n3');
      lose('n2', 'n3');
      const happens = (): never => {
        throw new Error('the line was cut');
      };
      simulation.faults.add({ request: 'exec force-new-cluster', when, happens });
      expect(await upWithout('n1')).toContain('the line was cut');
      expect(await upWithout('n1')).toBe('');
      expect(members()).toEqual(['n1 manager']);
      expect(simulation.swarm.forced).toEqual(['n1']);
    },
  );

  describe('but which has quorum', () => {
    beforeEach(async () => {
      await begin('n1', 'n2', 'n3');
      lose('n3');
    });

    it('removes a running manager together with a dead one, which goes first', async () => {
      expect(await up('n1')).toBe('');
      expect(members()).toEqual(['n1 manager']);
      expect(steps().filter((step) => step.startsWith('demote'))).toEqual(['demote n3', 'demote n2']);
    });

    it.each([
      ['n1', 'n2'],
      ['n2', 'n1'],
    ])(
      'removes the dead manager in one run, in which %s stays a manager and %s becomes a worker',
      async (manager, worker) => {
        expect(await deployment.up(new Map([...managers(manager), [worker, { role: 'worker' }]]))).toEqual([]);
        expect(members()).toEqual([`${manager} manager`, worker].sort());
        expect(steps().filter((step) => step.startsWith('demote'))).toEqual(['demote n3', `demote ${worker}`]);
        expect(simulation.swarm.forced).toEqual([]);
      },
    );

    it('keeps the running manager when the dead one can’t be removed', async () => {
      const refusal = new Refusal(400, 'not now');
      simulation.faults.add({ request: /^POST .nodes.\w+.update$/, refusal });
      const refusals = await up('n1');
      expect(refusals).toContain('not now');
      expect(members()).toEqual(['n1 manager', 'n2 manager', 'n3 manager']);
    });
  });

  it('and which has quorum removes the unreachable ones first, if the wanted change would lose it', async () => {
    await begin('n1', 'n2', 'n3', 'n4', 'n5');
    lose('n4', 'n5');
    const before = steps();
    expect(await up('n1', 'n4', 'n5')).toMatch(
      /would lose quorum: 4 managers, 2 reachable after this step, 3 needed\n\s+fix: bring n4, n5 back first, or continue without them/,
    );
    expect(steps()).toEqual(before);
    expect(await upWithout('n1', 'n4', 'n5')).toBe('');
    expect(members()).toEqual(['n1 manager', 'n4', 'n5']);
    expect(simulation.swarm.forced).toEqual([]);
  });
});
