import { taskTable } from '../../../../command/services/tasks';
import { failingService } from '../../../../operations/health/workloads/services';
import { healthText } from '../../../../operations/health/text';
import { verdictOn } from '../../../../operations/health/verdict';
import { healthOf } from '../../../support/provider/health';
import { aNode, aService, aTask } from './builders';
import { running } from './judge';

const managers = ['node1', 'node2', 'node10'].map((name, index) =>
  aNode({ name, role: 'manager', address: `10.0.0.${index + 1}`, leader: index === 0 }),
);
const worker = aNode({ name: 'node4', address: '10.0.0.4' });
const web = aService();

describe('a swarm', () => {
  it('lists a node that has lost its host name by its name in the environment, and warns', () => {
    const nodes = [...managers, aNode({ name: 'm11', address: '10.0.0.4' })];
    const machines = [
      { name: 'Node1', address: '10.0.0.1', role: 'manager' },
      { name: 'node4', address: '10.0.0.4', role: 'worker' },
    ];
    const look = { nodes, services: [web], tasks: running(web, 'node1', 'node2', 'm11') };
    const text = healthText('home', healthOf(look, { nodes: machines }));
    expect(text).toMatch(/^node2 .*\nnode4 +worker +ready[^]*^home_web +3\/3 +node1 node2 node4$/m);
    expect(text.match(/^warning: .*/gm)).toEqual([expect.stringContaining('node4 has the host name m11')]);
  });

  it('is well when all nodes are ready and each service runs as often as it should', () => {
    const nodes = [managers[2], worker, managers[1], managers[0]].filter((node) => node !== undefined);
    const health = healthOf({ nodes, services: [web], tasks: running(web, 'node1', 'node2', 'node4') });
    expect(health).toMatchObject({ isHealthy: true, managers: { total: 3, reachable: 3, spare: 1 } });
    expect(healthText('home', health)).toBe(
      [
        'home: healthy; 3 of 3 managers reachable, 1 more can fail',
        '',
        'NODE    ROLE     STATE  AVAILABILITY  ADDRESS   DOCKER  MEMORY  DISK  LOAD',
        'node1   leader   ready  active        10.0.0.1  26.1.5  -       -     -',
        'node2   manager  ready  active        10.0.0.2  26.1.5  -       -     -',
        'node4   worker   ready  active        10.0.0.4  26.1.5  -       -     -',
        'node10  manager  ready  active        10.0.0.3  26.1.5  -       -     -',
        '',
        'SERVICE   RUNNING  ON',
        'home_web  3/3      node1 node2 node4',
      ].join('\n'),
    );
  });

  it('with one server gets no warning about quorum', () => {
    const health = healthOf({ nodes: managers.slice(0, 1), services: [], tasks: [] });
    expect(health).toMatchObject({ managers: { total: 1, reachable: 1, spare: 0 }, findings: [] });
    expect(healthText('home', health).split('\n')[0]).toBe('home: healthy; 1 manager');
  });

  it('isn’t while a node is down, or a manager isn’t reached by the others', () => {
    const down = aNode({ name: 'node5', state: 'down' });
    down.Status.Message = 'heartbeat failure';
    const cutOff = aNode({ name: 'node3', role: 'manager', reachable: false });
    const health = healthOf({ nodes: [...managers.slice(0, 2), cutOff, down], services: [], tasks: [] });
    expect(health).toMatchObject({ isHealthy: false, managers: { total: 3, reachable: 2, spare: 0 } });
    const text = healthText('home', health);
    expect(text).toContain('2 of 3 managers reachable, if one more fails, the swarm loses quorum');
    expect(text).toContain('node3: unreachable for the other managers\n  fix: start the machine');
    expect(text).toContain('node5: down: heartbeat failure\n  fix: start the machine');
  });

  it('isn’t while a service runs less often than it should: with why, and its last words', () => {
    const failed = aTask(web, {
      slot: 3,
      node: 'node4',
      state: 'failed',
      wanted: 'shutdown',
      error: 'task: non-zero exit (1)',
    });
    failed.Status.ContainerStatus = { ContainerID: 'c' };
    const tasks = [...running(web, 'node1', 'node2'), failed];
    const health = healthOf({ nodes: [...managers, worker], services: [web], tasks });
    expect(health.services).toMatchObject([{ running: 2, desired: 3, failedTask: failed.ID }]);
    const diagnosis = { log: ['no database', 'ending'], fix: 'start it' };
    const services = health.services.map((service) => ({ ...service, diagnosis }));
    const declared = { name: 'home', stacks: [], isOff: false, hasPendingRun: false };
    expect(healthText('home', verdictOn(declared, { ...health, services }))).toContain(
      [
        'home_web: 2/3 running',
        '  replica 3 has ended, and its restart policy does not restart it',
        '  node4: task: non-zero exit (1)',
        '  last log lines:',
        '    no database',
        '    ending',
        '  fix: start it',
      ].join('\n'),
    );
  });

  it('advises no job for a server that a restart of Docker has ended', () => {
    const served = aTask(web, {
      slot: 3,
      node: 'node4',
      state: 'complete',
      wanted: 'shutdown',
      created: '2026-01-01T00:00:00Z',
    });
    served.Status.Timestamp = '2026-01-01T01:00:00Z';
    served.UpdatedAt = served.Status.Timestamp;
    const next = aTask(web, { slot: 3, node: 'node4', state: 'starting', created: '2026-01-01T01:00:01Z' });
    const look = {
      nodes: [...managers, worker],
      services: [web],
      tasks: [...running(web, 'node1', 'node2'), served, next],
    };
    expect(healthOf(look).services.map((service) => failingService(service, look)?.fix)).toEqual([
      expect.stringMatching(/^wait for its new task/),
    ]);
  });

  it('isn’t while a service has ended without an error, and advises a job', () => {
    const completed = aTask(web, { slot: 3, node: 'node4', state: 'complete', wanted: 'shutdown' });
    const tasks = [...running(web, 'node1', 'node2'), completed];
    const look = { nodes: [...managers, worker], services: [web], tasks };
    const { services } = healthOf(look);
    expect(services.flatMap((service) => [...service.problems, failingService(service, look)?.fix])).toEqual([
      '2/3 running',
      'replica 3 has ended with status 0, and its restart policy does not restart it',
      'if home_web is meant to run once, set its deploy.mode to replicated-job',
    ]);
  });

  it.each([
    ['a restart', {}, 'starting', 3, ['3/3 running, 1 starting on node1', 'node1: unhealthy']],
    ['a restart whose fault is gone', {}, 'running', 3, []],
    [
      'a release',
      { ContainerSpec: { Image: 'web:2' } },
      'running',
      1,
      ['1/3 running, 3 of the old version', 'node1: unhealthy'],
    ],
  ] as const)(
    'counts the tasks with the current version after the pause of %s',
    (_, change, state, count, problems) => {
      const service = aService({ update: { State: 'paused', Message: 'update paused' } });
      const old = running(service, 'node1', 'node2', 'node2');
      service.Spec.TaskTemplate = { ...service.Spec.TaskTemplate, ...change, ForceUpdate: 1 };
      const failed = aTask(service, {
        slot: 1,
        node: 'node1',
        state: 'failed',
        wanted: 'shutdown',
        error: 'unhealthy',
      });
      const tasks = [...old, failed, aTask(service, { slot: 1, node: 'node1', state })];
      expect(healthOf({ nodes: managers, services: [service], tasks }).services).toMatchObject([
        { running: count, problems: [...problems, 'its update is paused: update paused'] },
      ]);
    },
  );

  it('isn’t while an update is paused, though all tasks run', () => {
    const paused = aService({ update: { State: 'paused', Message: 'update paused due to failure' } });
    const health = healthOf({ nodes: managers, services: [paused], tasks: running(paused, 'node1', 'node2', 'node2') });
    expect(health.isHealthy).toBe(false);
    expect(health.services[0]?.problems).toEqual(['its update is paused: update paused due to failure']);
    expect(healthText('home', health)).toContain('fix: finish the update: setup/command restart home home_web');
  });
});

test('the tasks of a service are shown by replica, the newest first, with why each has ended', () => {
  const old = aTask(web, { slot: 2, node: 'node4', state: 'failed', wanted: 'shutdown', error: 'no such image' });
  const now = aTask(web, { slot: 2, node: 'node2', created: '2026-01-01T02:30:00Z' });
  const first = aTask(web, { slot: 1, node: 'node1' });
  expect(taskTable([old, now, first], [...managers, worker], Date.parse('2026-01-01T03:00:00Z'))).toBe(
    [
      'TASK  NODE   STATE    SINCE  IMAGE  REASON',
      '1     node1  running  3 h    web:1',
      '2     node2  running  30 m   web:1',
      '  2   node4  failed   3 h    web:1  no such image',
    ].join('\n'),
  );
});
