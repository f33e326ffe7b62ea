/** The swarm's lock between the runs of several computers, on a simulated swarm. */
import { Agreements } from '../../../core/agreements';
import { type Holder, LEASE_SECONDS, LOCK_NAME, lockAmong, MAX_WAIT_SECONDS } from '../../../core/swarm/lock';
import { markOf } from '../../../core/swarm/owner';
import { foreignContents } from '../../../core/swarm/takeover/stacks';
import { pause } from '../../../core/time-limit';
import { readContents, readSwarm } from '../../../operations/access/services';
import { type DeclaredService, type RunningChange } from '../../../operations/health/declared';
import { type Finding } from '../../../operations/health/findings';
import { findingsDuring, readRunningChange, declaredDuring } from '../../../operations/health/running-change';
import { holderFor } from '../../../operations/lock/holder';
import { type AnyResource, IncompleteError } from '../../../provider/protocol/resource';
import { withSwarmLock } from '../../../provider/run/changes/lock';
import type * as time from '../../support/simulated-time';
import { Colleague, holderOn, leaveLock } from '../../support/simulation/colleague';
import { Refusal } from '../../support/simulation/docker/refusal';
import { Scene } from '../../support/simulation/scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof time>('../../support/simulated-time').simulatedTimers(),
);

/** Above the highest process number of Linux and macOS. */
const NO_PROCESS = 2 ** 22 + 1;

let scene: Scene;
let ann: Colleague;
let bob: Colleague;

beforeEach(async () => {
  scene = await Scene.start();
  [ann, bob] = [new Colleague(scene, holderOn('ann')), new Colleague(scene, holderOn('bob'))];
});

const nothing = (): Promise<void> => Promise.resolve();
const holderNow = (): string | undefined =>
  lockAmong([...scene.simulation.swarm.objects.configs.values()])?.holder.user;

async function secondsToLock(): Promise<number> {
  const begin = Date.now();
  return bob.withLock('a restart', () => Promise.resolve(Math.round((Date.now() - begin) / 1000)));
}

function setManagers(power: 'on' | 'off', names = ['n1', 'n2', 'n3']): void {
  for (const name of names) scene.simulation.machine(name).setPower(power);
  for (const swarm of scene.simulation.swarms) swarm.settle();
}

it('refuses a second run with who, what and since when, however long the first takes', async () => {
  const work = jest.fn(nothing);
  await ann.withLock('a move of shop_data', async () => {
    const since = new Date(Date.now()).toISOString().slice(0, 16).replace('T', ' ');
    await pause(5 * LEASE_SECONDS);
    await expect(bob.withLock('a restart', work)).rejects.toThrow(
      `the swarm is being changed by another run: a move of shop_data, by ann on laptop (process 7) since ${since} UTC\n  fix: wait`,
    );
  });
  expect(work).not.toHaveBeenCalled();
  expect(await secondsToLock()).toBe(0);
});

describe('between the guests of a swarm', () => {
  const guest = (user: string, project: string): Colleague => {
    const owner = { project, environment: 'live' };
    const guestOf = markOf(scene.simulation.swarm.inspect().Spec) ?? 'infra/staging';
    return new Colleague(scene, holderOn(user), { owner, agreements: new Agreements('live', {}), guestOf });
  };

  it('lets a run wait for that of another environment, and no longer', async () => {
    const [shop, blog] = [guest('ann', 'shop'), guest('bob', 'blog')];
    let waited: Promise<number> | undefined;
    await shop.withLock('a deployment', async () => {
      const begin = Date.now();
      waited = blog.withLock('a deployment', () => Promise.resolve((Date.now() - begin) / 1000));
      await pause(5 * LEASE_SECONDS);
      expect(holderNow()).toBe('ann');
    });
    expect(await waited).toBeGreaterThanOrEqual(5 * LEASE_SECONDS);
    expect(await waited).toBeLessThan(5 * LEASE_SECONDS + 3);
  });

  it('ends the wait after its limit, and refuses a second run of the same environment', async () => {
    await guest('ann', 'shop').withLock('a deployment', async () => {
      const begin = Date.now();
      await expect(guest('bob', 'shop').withLock('a rollback', nothing)).rejects.toThrow('by another run');
      expect(Date.now() - begin).toBeLessThan(LEASE_SECONDS * 1000);
      await expect(guest('bob', 'blog').withLock('a rollback', nothing)).rejects.toThrow('by another run');
      expect(Date.now() - begin).toBeGreaterThanOrEqual(MAX_WAIT_SECONDS * 1000);
    });
  });
});

it('is shared by nested and concurrent work, with one creation and one removal, also after a failure', async () => {
  const happens = jest.fn();
  scene.simulation.faults.add({ request: /\/configs/, times: Infinity, happens });
  const work = ann.withLock('a deployment', async () => {
    await Promise.all([1, 2].map(() => ann.withLock('a release', () => ann.onManager(nothing))));
    throw new Error(`failed under the lock of ${holderNow()}`);
  });
  await expect(work).rejects.toThrow('failed under the lock of ann');
  expect([happens.mock.calls.length, holderNow()]).toEqual([2, undefined]);
});

it('is shared with another process of the same run, which leaves it in place', async () => {
  const provider = new Colleague(scene, { ...holderOn('ann'), pid: 8 });
  await ann.withLock('a removal', async () => {
    await provider.withLock('a removal', () => pause(LEASE_SECONDS));
    expect(holderNow()).toBe('ann');
  });
});

it('is removed even if the answer to its creation was lost', async () => {
  scene.simulation.faults.add({ request: 'POST /configs/create', when: 'after', refusal: new Refusal(503, 'lost') });
  await ann.withLock('a restart', () => ann.onManager(nothing));
  expect(holderNow()).toBeUndefined();
});

it('is no foreign object of the swarm', async () => {
  const contents = await ann.withLock('a removal', () =>
    ann.onManager((manager) => readContents(manager, scene.context)),
  );
  expect([contents.configs.length, foreignContents(contents, [])]).toEqual([1, []]);
});

describe('the lock of a killed run', () => {
  it.each<[string, Holder, number]>([
    ['this computer', holderFor(NO_PROCESS), 0],
    ['another computer of the same name', { ...holderFor(NO_PROCESS), computer: 'other' }, LEASE_SECONDS],
  ])('on %s frees itself', async (_, holder, seconds) => {
    leaveLock(scene.simulation, holder);
    expect(await secondsToLock()).toBe(seconds);
  });

  it.each(['1970-01-02T00:00:00Z', '2999-01-01T00:00:00Z'])(
    'lasts one lease if its time stamp is %s',
    async (stamp) => {
      leaveLock(scene.simulation, holderOn('eve'));
      for (const config of scene.simulation.swarm.objects.configs.values())
        Object.assign(config, { CreatedAt: stamp, UpdatedAt: stamp });
      expect(await secondsToLock()).toBe(LEASE_SECONDS);
    },
  );

  it('frees itself if it is unreadable', async () => {
    scene.simulation.swarm.objects.createFile('configs', { Name: LOCK_NAME, Data: btoa('?') });
    expect(await secondsToLock()).toBe(LEASE_SECONDS);
  });

  it('goes to only one of two waiting runs', async () => {
    leaveLock(scene.simulation, holderOn('eve'));
    const results = await Promise.allSettled([ann, bob].map((one) => one.withLock('a restart', () => pause(30))));
    expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  });
});

describe('a run that has lost its lock', () => {
  const takeAway = (): void => {
    scene.simulation.swarm.objects.configs.clear();
    leaveLock(scene.simulation, holderOn('bob'));
  };

  it('is stopped, and leaves the new lock alone', async () => {
    const work = ann.withLock('a move', (signal) => {
      takeAway();
      return pause(15, signal);
    });
    await expect(work).rejects.toThrow(/has lost the swarm’s lock.*\n {2}running now: a deployment, by bob/);
    expect(holderNow()).toBe('bob');
  });

  it('changes nothing more when it reaches a manager again', async () => {
    const change = jest.fn(nothing);
    const work = ann.withLock('a move', async () => {
      scene.simulation.faults.add({ request: 'GET /configs', times: 7, refusal: new Refusal(503, 'no answer') });
      await pause(75);
      takeAway();
      await ann.onManager(change);
    });
    await expect(work).rejects.toMatchObject({ code: 'lock-lost' });
    expect(change).not.toHaveBeenCalled();
  });
});

describe('while managers are off', () => {
  it.each([[['n1']], [['n1', 'n2', 'n3']]])('the lock outlasts a long reboot of %j', async (names) => {
    await ann.withLock('an update', async () => {
      setManagers('off', names);
      await pause(5 * LEASE_SECONDS);
      setManagers('on', names);
      await expect(bob.withLock('a restart', () => bob.onManager(nothing))).rejects.toMatchObject({
        code: 'lock-taken',
      });
      await ann.onManager(nothing);
    });
    expect(holderNow()).toBeUndefined();
  });

  it('work starts without the lock, and takes it before its first step on a manager', async () => {
    setManagers('off', ['n2', 'n3']);
    await pause(LEASE_SECONDS);
    await ann.withLock('a deployment', async () => {
      expect(holderNow()).toBeUndefined();
      setManagers('on');
      expect(await ann.onManager(() => Promise.resolve(holderNow()))).toBe('ann');
    });
  });

  it('a run that has seen the lock is refused', async () => {
    await ann.withLock('an update', async () => {
      const refusal = bob.withLock('a restart', nothing);
      await pause(2);
      setManagers('off');
      await expect(refusal).rejects.toMatchObject({ code: 'lock-taken' });
    });
  });
});

describe('status', () => {
  async function runningNow(declared: DeclaredService[] = []): Promise<RunningChange | undefined> {
    const access = { onManager: bob.onManager, signal: scene.context.signal, logIn: jest.fn() };
    return readRunningChange(await readSwarm(bob.onManager, scene.context), declared, access);
  }

  it('names a running release, and excuses only the services that it has changed', async () => {
    await scene.deploy('services: {db: {image: db:1}}', { name: 'other' });
    scene.run.access.lock.holder = holderOn('ann');
    const running = await ann.withLock('a deployment', async () => {
      await scene.deploy('services: {web: {image: web:1}}');
      // The simulation stamps services with the real time.
      scene.service('other_db').UpdatedAt = new Date(0).toISOString();
      scene.service('app_web').UpdatedAt = new Date(Date.now()).toISOString();
      await pause(2 * LEASE_SECONDS);
      return runningNow();
    });
    const problem = (name: string): Finding => ({
      severity: 'problem',
      code: 'service-failing',
      services: [name],
      subject: name,
      cause: '0/1',
    });
    expect(findingsDuring(running, [problem('app_web'), problem('other_db')])).toMatchObject([
      {
        severity: 'warning',
        cause: expect.stringContaining('a deployment is running, by ann on laptop') as string,
        details: ['app_web: 0/1'],
      },
      problem('other_db'),
    ]);
    const web = { name: 'app_web', stack: 'app' };
    expect(declaredDuring(running, [{ ...web, replicas: 3 }])).toEqual([web]);
  });

  it.each([
    ['a deployment', ['app_web']],
    ['a removal', ['app_web']],
    ['a rollback of app', ['app_web']],
    ['a rollback of other', []],
    ['a restart of app_db', []],
    ['an update of the machines', []],
  ])('during %s, excuses the missing services %j', async (work, services) => {
    const running = await ann.withLock(work, () => runningNow([{ name: 'app_web', stack: 'app' }]));
    expect(running?.services).toEqual(services);
  });

  it.each([
    ['on this computer', holderFor(NO_PROCESS), 0],
    ['elsewhere', holderOn('eve'), LEASE_SECONDS + 1],
  ])('ignores the lock of a run that was killed %s', async (_, holder, seconds) => {
    leaveLock(scene.simulation, holder);
    await pause(seconds);
    expect(await runningNow()).toBeUndefined();
  });
});

describe('a resource of the provider', () => {
  /** Creates a stack that runs `meanwhile`, then asks a manager, and keeps a partial state after any error. */
  async function errorOfStack(meanwhile: () => Promise<void>): Promise<unknown> {
    const { run, swarm, context } = scene;
    const create = (): Promise<void> =>
      meanwhile()
        .then(() => run.access.onManager(swarm, context, nothing))
        .catch((error: unknown) => Promise.reject(new IncompleteError('app', {}, error as Error)));
    const stack = withSwarmLock({ token: 'swarm:index:Stack', create } as unknown as AnyResource, run);
    await run.access.checkOwner(swarm.managers, context);
    return stack
      .create({}, context)
      .catch((error: unknown) => error)
      .finally(() => run.access.close());
  }

  it('leaves no failure in the state if it is refused only after the managers’ reboot', async () => {
    const error = await ann.withLock('an update', () => {
      setManagers('off');
      return errorOfStack(async () => {
        await pause(1);
        setManagers('on');
      });
    });
    expect(error).toMatchObject({ code: 'lock-taken' });
  });

  it('keeps its partial state if it loses the lock', async () => {
    const error = await errorOfStack(() => {
      scene.simulation.swarm.objects.configs.clear();
      return pause(15);
    });
    expect(error).toMatchObject({ name: 'IncompleteError', cause: { code: 'lock-lost' } });
  });
});
