/**
 * Everyday work with plain Pulumi, on simulated machines. matrix/simulated/simulated-options.test.ts has the other cases.
 * @steps
 */
import { NO_FOOTPRINT, replacing, Reshaped } from '../../support/pulumi/reshaped';

const swarm = new Reshaped();
const MOVED = { hasParent: true };

it('an environment that moves under a parent keeps its swarm, services, rules, backups and schedules', async () => {
  const { changes } = await swarm.run('up', MOVED);
  for (const type of ['Cluster prod', 'Node n1', 'Stack app', 'PortFilter n2', 'Backup n2', 'Scheduler n1/app'])
    expect(changes).toContain(`delete swarm:index:${type}`);
  swarm.expectRunning();
  await swarm.expectUnchanged();
});

it.each([
  ['Node::n1', 'n1: replacing the node failed: it is the only manager'],
  ['Cluster::prod', 'prod: replacing the swarm failed: the swarm is protected'],
])('--replace of %s is refused, also in the preview', async (resource, message) => {
  for (const command of ['preview', 'up'] as const)
    await expect(swarm.run(command, MOVED, ...replacing(resource))).rejects.toThrow(message);
  swarm.expectRunning();
});

it('a replacement that is created first keeps what it has taken over', async () => {
  const { changes } = await swarm.run('up', { ...MOVED, createsFirst: true }, ...replacing('*::*'));
  for (const type of ['Cluster prod', 'Node n1', 'Stack app', 'PortFilter n2', 'Backup n2', 'Scheduler n1/app'])
    expect(changes).toContain(`delete-replaced swarm:index:${type}`);
  swarm.expectRunning();
});

it('a move keeps the rule of a removed port until its release has succeeded', async () => {
  swarm.variables.SWARM_ALLOW_TAKEOVER = 'prod';
  const { missingImages } = swarm.simulation.swarm.workload;
  missingImages.add('report:2');
  await swarm.configure({ port: 8082, report: 'report:2' });
  await expect(swarm.run('up', {})).rejects.toThrow('report:2');
  expect(swarm.openAmong(8081, 8082)).toEqual([8081, 8082]);
  missingImages.clear();
  await swarm.run('up', {});
  expect(swarm.openAmong(8081, 8082)).toEqual([8082]);
  await swarm.expectUnchanged();
});

it('a destroy leaves nothing behind', async () => {
  await swarm.run('destroy', {});
  expect(swarm.footprint).toEqual(NO_FOOTPRINT);
});
