import { STACK_LABEL } from '../../../../../core/compose/objects';
import type { ApiNode, ApiService, ApiTask } from '../../../../../core/docker/types';
import { nameOf } from '../../../../../core/swarm/nodes';
import { withSchedule } from '../../../../../core/swarm/schedules/marks';
import {
  entrypointOf,
  freshName,
  freshNodes,
  freshSpec,
  IMAGE_SHELL,
  isStale,
  nodeShell,
} from '../../../../../core/swarm/exec/fresh';
import { stoppedJob } from '../../../../../core/swarm/services/jobs';
import { pinLabel, withPin } from '../../../../../core/swarm/data/volumes/marks';
import { aNode, aService, aTask, using } from '../builders';

const JOB = { mode: { ReplicatedJob: { TotalCompletions: 1 } } };
const a = aNode({ name: 'a', role: 'manager' });
const b = aNode({ name: 'b' });
const c = aNode({ name: 'c', labels: { [pinLabel('db', 'data')]: 'true' } });

describe('the service of a fresh container', () => {
  const { Spec } = aService({ ports: [{ Protocol: 'tcp', TargetPort: 80, PublishedPort: 80 }] });
  const kept = { Image: 'web:1', Env: ['A=1'], Secrets: [{ SecretID: 's', SecretName: 'key' }], User: 'www' };
  const Labels = { [STACK_LABEL]: 'home', 'traefik.enable': 'true' };
  const TaskTemplate = {
    ContainerSpec: { ...kept, Labels, Hostname: 'web', Args: ['serve'], Healthcheck: { Test: ['CMD', 'check'] } },
    Networks: [{ Target: 'net', Aliases: ['web'] }],
    Resources: { Limits: { MemoryBytes: 2 }, Reservations: { MemoryBytes: 1 } },
    Placement: { MaxReplicas: 1 },
  };
  const original = withSchedule({ ...Spec, Labels, TaskTemplate }, '0 3 * * *');
  const fresh = freshSpec(original, { name: 'once', node: b, shell: IMAGE_SHELL });

  it('has the image, variables, secrets, networks and limits, and runs once on its node', () => {
    expect(fresh.TaskTemplate).toMatchObject({
      ContainerSpec: { ...kept, Healthcheck: { Test: ['NONE'] } },
      Networks: [{ Target: 'net' }],
      Resources: { Limits: { MemoryBytes: 2 } },
      RestartPolicy: { Condition: 'none' },
    });
    expect(fresh.TaskTemplate.Placement).toEqual({ Constraints: ['node.id==id-b'] });
  });

  it('has nothing by which requests, stacks or schedules find a service', () => {
    expect(JSON.stringify(fresh)).not.toMatch(
      /Port|Alias|Hostname|traefik|com\.docker|schedule|serve"|"MemoryBytes":1/,
    );
  });

  it('has a name that swarm accepts', () => {
    expect(freshName({ ...Spec, Name: 'x'.repeat(63) }, '12345678')).toMatch(/^x{48}-fresh-12345678$/);
  });

  it('is stale once its task has ended, but not before it has one', () => {
    const service = aService();
    const histories = [[], ['pending'], ['running'], ['failed']];
    const stale = histories.map((states) =>
      isStale(
        service,
        states.map((state) => aTask(service, { state })),
      ),
    );
    expect(stale).toEqual([false, false, false, true]);
  });

  it('borrows the shell of its node with its loader and libraries', () => {
    const libraries = `\tlinux-vdso.so.1 (0x1)\n\tlibc.so.6 => /lib/aarch64-linux-gnu/libc.so.6 (0x2)\n\t/lib/ld-linux-aarch64.so.1 (0x3)`;
    const { command, mounts } = nodeShell('/bin/bash', libraries);
    expect(command.join(' ')).toBe(
      '/.pulumi-swarm/ld-linux-aarch64.so.1 --library-path /.pulumi-swarm /.pulumi-swarm/bash',
    );
    expect(mounts.map(({ ReadOnly }) => ReadOnly)).toEqual([true, true, true]);
  });

  it('takes the entrypoint of the service before that of the image', () => {
    const entrypoint = (Command?: string[]): string[] =>
      entrypointOf({ ...Spec, TaskTemplate: { ContainerSpec: { Image: '', Command } } }, ['image']);
    expect([entrypoint(), entrypoint(['own']), entrypoint([''])]).toEqual([['image'], ['own'], []]);
  });
});

describe('the node of a fresh container', () => {
  const pinned = using('db', ['data']);
  pinned.Spec = withPin(pinned.Spec, { kind: 'pinned', hostnames: ['c'] }, ['data']);

  function places(service: ApiService, tasks: ApiTask[] = [], named?: ApiNode, nodes = [a, b, c]): string {
    try {
      const { nodes: found, unlocated } = freshNodes(service, { services: [service, pinned], tasks, nodes }, named);
      return [...found.map(nameOf), ...unlocated].join(' ');
    } catch (error) {
      return String(error);
    }
  }

  it('is one where the service runs, else where it ran', () => {
    const web = aService();
    expect(places(web, [aTask(web, { node: 'b', state: 'failed' }), aTask(web, { node: 'c' })])).toBe('c b a');
  });

  it('meets the declared constraints, but not those that keep a job from running', () => {
    const job = aService({ ...JOB, constraints: ['node.role==worker'] });
    for (const Spec of [stoppedJob(job.Spec), withSchedule(job.Spec, '0 3 * * *')]) {
      expect(places({ ...job, Spec })).toBe('b c');
    }
    expect(places(job, [], a)).toContain('meets its constraints');
  });

  it('has the data of a pinned service, or there is none', () => {
    expect(places(pinned)).toBe('c');
    expect(places(pinned, [], a)).toContain('a does not have its data');
    expect(places(pinned, [], undefined, [a, b])).toContain('on c, which has left the swarm');
    expect(places(pinned, [], a, [a, b])).toContain('on c, which has left the swarm');
  });

  it('has the live copy, not the one that a job last ran on', () => {
    const job = using('dump', ['data'], JOB);
    expect(places(job, [aTask(job, { node: 'a', state: 'complete' })])).toBe('c');
  });

  it('has to be named, and to have the volume, if nothing tells where that is', () => {
    const stopped = using('files', ['uploads']);
    expect(places(stopped)).toContain('it is unknown which node has its volume uploads');
    expect(places(stopped, [], b)).toBe('b uploads');
  });
});
