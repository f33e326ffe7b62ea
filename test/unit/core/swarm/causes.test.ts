/** Why a service fails, from what its container, its networks and its node show. */
import * as fc from 'fast-check';
import type { ApiContainer, ApiNetwork, ApiTask } from '../../../../core/docker/types';
import { fullNetwork } from '../../../../core/swarm/causes/addresses';
import { causeInContainer } from '../../../../core/swarm/causes/container';
import { unusableState } from '../../../../core/swarm/causes/node';
import { brokenRoute } from '../../../../core/swarm/causes/route';
import { fixForErrors } from '../../../../core/swarm/causes/task';
import { judgeConvergence } from '../../../../core/swarm/services/rollout/convergence';
import { recentCrashLoops } from '../../../../core/swarm/services/rollout/failure-signs';
import { aNode, aService, aTask } from './builders';

const web = aService();

describe('a container', () => {
  function causeOf(State: Partial<ApiContainer['State']>, { code = 0, limit = 0, error = '' } = {}): string {
    const task = aTask(web, { state: 'failed', error });
    task.Status.ContainerStatus = { ContainerID: 'c', ExitCode: code };
    task.Spec.Resources = { Limits: { MemoryBytes: limit } };
    const container = { State: { Running: false, ...State } } as ApiContainer;
    return Object.values(causeInContainer(task, 'node2', container) ?? ['none']).join(' / ');
  }
  const checks = (FailingStreak: number, ExitCode: number, Output = ''): Partial<ApiContainer['State']> => ({
    Health: { FailingStreak, Log: [{ ExitCode, Output }] },
  });
  const Log = ['500', '500', '500', 'refused'].map((Output) => ({ ExitCode: 1, Output }));
  const limit = 64 * 2 ** 20;

  it.each([
    ['killed at its limit', causeOf({ OOMKilled: true }, { limit }), /^it was killed at its memory limit of 64M/],
    ['killed without a limit', causeOf({ OOMKilled: true }), /node2 ran out of memory.*reservations.memory/],
    ['killed without the kernel’s report', causeOf({}, { code: 137, limit }), /probably killed at its memory limit/],
    ['killed by somebody', causeOf({}, { code: 137 }), /^none$/],
    ['killed as unhealthy', causeOf({}, { code: 137, limit, error: 'unhealthy container' }), /^none$/],
    ['checked again while it was stopped', causeOf({ Health: { FailingStreak: 4, Log } }), /check fails: 500 /],
    ['without the check’s program', causeOf(checks(3, 127, 'sh: curl: not found\n')), /not found \/ .*use a program/],
    ['with the check of its image', causeOf(checks(3, 1)), /for a worker, set `healthcheck: { disable: true }`/],
    ['with a silent check', causeOf(checks(3, 1)), /with status 1, and prints nothing.*start_period/],
    ['that is still starting', causeOf({ ...checks(0, 1, 'refused'), Running: true }), /check fails: refused/],
    ['that has crashed after one failed check', causeOf(checks(1, 1), { code: 1 }), /^none$/],
  ])('%s', (_, found, expected) => {
    expect(found).toMatch(expected);
  });

  it('can’t send control characters or long text through its health check', async () => {
    const property = fc.property(fc.string({ unit: 'binary-ascii', maxLength: 2000, size: 'max' }), (output) => {
      expect(causeOf(checks(3, 1, output))).toMatch(/^\P{Cc}{1,1500}$/u);
    });
    await fc.assert(property, { seed: 45 });
  });
});

it('the task to look at is the one that has failed, not its successor that has no addresses yet', () => {
  const failed = aTask(web, { slot: 1, node: 'node1', state: 'failed', wanted: 'shutdown' });
  const successor = aTask(web, { slot: 1, state: 'new', wanted: 'ready' });
  const { services } = judgeConvergence([web], [failed, successor], [aNode({ name: 'node1' })]);
  expect(services).toMatchObject([{ suspect: { ID: failed.ID }, unaddressed: { ID: successor.ID } }]);
});

describe('a replica that runs at this moment', () => {
  const at = (seconds: number): string => new Date(seconds * 1000).toISOString();
  function loopsOf(lives: number[], runsFor: number, state = 'failed', error = 'task: non-zero exit (1)'): string[] {
    let now = 0;
    const tasks = lives.map((life): ApiTask => {
      const task = aTask(web, { state, wanted: 'shutdown', created: at(now) });
      task.Status.Timestamp = at((now += life));
      task.Status.Err = error;
      return task;
    });
    return recentCrashLoops(
      new Map([['replica 1', [...tasks, aTask(web, { created: at(now) })]]]),
      (now + runsFor) * 1000,
    );
  }

  it('is in a loop for as long as its tasks have lived', async () => {
    const property = fc.property(fc.integer({ min: 1, max: 290 }), fc.integer({ min: 0, max: 100 }), (life, share) => {
      expect(loopsOf([life, life, life], (life * share) / 100)).toEqual(['replica 1 has just failed 3 times']);
      expect(loopsOf([life, life, life], 2 * life)).toEqual([]);
    });
    await fc.assert(property, { seed: 45 });
  });

  it('has recovered if a task that worked after a loop was only ended by a reboot', () => {
    expect(loopsOf([5, 5, 420], 120)).toEqual([]);
  });

  it.each(['task: non-zero exit (255)', 'No such container: web.1'])(
    'is in none after three power cuts: %s',
    (error) => {
      expect(loopsOf([80, 140, 200], 30, 'failed', error)).toEqual([]);
    },
  );

  it('is in a loop if its program soon ends with the status of a power cut', () => {
    expect(loopsOf([20, 20, 20], 1, 'failed', 'task: non-zero exit (255)')).toHaveLength(1);
  });

  it('is in none after two failures, after rare ones, or after restarts', () => {
    expect([loopsOf([20, 20], 1), loopsOf([3600, 3600, 3600], 1), loopsOf([20, 20, 20], 1, 'shutdown')].flat()).toEqual(
      [],
    );
  });
});

describe('a network with five addresses', () => {
  const network = { Id: 'n', Name: 'small', IPAM: { Config: [{ Subnet: '10.9.0.0/29' }] } } as ApiNetwork;
  const service = { ...aService(), Endpoint: { VirtualIPs: [{ NetworkID: 'n' }] } };
  service.Spec.TaskTemplate.Networks = [{ Target: 'n' }];
  const causeWith = (...states: string[]): string | undefined => {
    const tasks = states.map((state) => ({
      ...aTask(service, { node: 'node1', state }),
      NetworksAttachments: [{ Network: { ID: 'n' } }],
    }));
    return fullNetwork(service, [network], { services: [service], tasks, nodes: [aNode({ name: 'node1' })] })?.cause;
  };

  it('is full with three tasks, their service and their node', () => {
    expect(causeWith('running', 'running', 'ready')).toContain('it has 5, and tasks need 3, services 1, nodes 1');
  });

  it('has the addresses of ended tasks back', () => {
    expect(causeWith('running', 'running', 'failed')).toBeUndefined();
  });
});

describe('a proxy that gets no connection to port 80', () => {
  it.each([
    ['refused', [{ port: 3000, isLoopback: false }], 'write shop_web:3000 in https.sites'],
    ['refused', [{ port: 80, isLoopback: true }], 'but only on loopback'],
    ['refused', [{ port: 9000, isLoopback: true }], 'on no port that others can reach'],
    ['silent', [{ port: 80, isLoopback: false }], 'UDP port 4789'],
    ['unknown-name', [{ port: 80, isLoopback: false }], 'port 7946'],
  ] as const)('%s, with %j', (result, listeners, expected) => {
    const { cause, fix } = brokenRoute({ service: 'shop_web', port: 80 }, result, { node: 'node2', listeners });
    expect(`${cause} ${fix}`).toContain(expected);
  });
});

describe('the error of an engine', () => {
  const error = (side: string): string =>
    `error while loading TLS certificate in /var/lib/docker/swarm/certificates/swarm-node.crt: certificate (1 - x) not valid ${side} ` +
    'Sun, 28 Mar 2027 03:00:00 UTC, and it is currently Wed, 07 Apr 2027 03:00:00 UTC: x509: certificate has expired or is not yet valid';

  it('names the end of a certificate, which is only lost if this computer’s clock agrees', () => {
    const cause = expect.stringMatching(/expired on Sun, 28 Mar.*clock says Wed, 07 Apr/) as string;
    expect(['2027-04-07', '2027-01-05'].map((now) => unusableState(error('after'), Date.parse(now)))).toEqual([
      { cause, isLost: true },
      { cause, isLost: false },
    ]);
  });

  it.each([error('before'), 'context deadline exceeded', 'listen tcp 0.0.0.0:2377: bind: address already in use'])(
    'is no reason to discard the swarm state if it is %s',
    (text) => {
      expect(unusableState(text)?.isLost).not.toBe(true);
    },
  );
});

it('a task that a node without overlay networks rejects asks for a restart of Docker', () => {
  expect(fixForErrors(['cannot create a swarm scoped network when swarm is not active'])).toMatch(
    /^restart Docker on that node/,
  );
});

it('a task that is still preparing at the time limit is waiting for its image', () => {
  const errors = ['no progress for 300 s (startTimeoutSeconds)'];
  expect(fixForErrors(errors, 'preparing')).toMatch(/pulls the image.*raise startTimeoutSeconds/);
  expect(fixForErrors(errors, 'pending')).toBeUndefined();
});

it.each([
  ['listen tcp4 0.0.0.0:8082: bind: address already in use', /^stop the program [^;]*$/],
  ['Bind for 0.0.0.0:8082 failed: port is already allocated', /^stop the container .*; if none has it, restart Docker/],
])('a taken port is told from one that Docker has kept: %s', (error, fix) => {
  expect(fixForErrors([error])).toMatch(fix);
});
