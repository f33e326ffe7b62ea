/** Stacks that want what another one of the same run has, on a simulated swarm. */
import { setTimeout as sleep } from 'node:timers/promises';
import { UNKNOWN } from '../../../../core/state/values';
import { ClaimResource } from '../../../../provider/resources/claim/resource';
import type * as simulatedTime from '../../../support/simulated-time';
import { refusalOf, Scene } from '../../../support/simulation/scene';
import { StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const on = (port: number): string => `services: {web: {image: web, ports: ["${port}:80"]}}`;

describe('a port that another stack owns', () => {
  let scene: Scene;
  let [one, other]: StackRun[] = [];
  beforeEach(async () => {
    scene = await Scene.start();
    one = new StackRun(scene, 'one');
    other = new StackRun(scene, 'other');
    await one.up(on(80));
    beginRun();
  });
  /** Pulumi checks the claims before the stacks that depend on them. */
  const beginRun = (needs: Record<string, string[]> = {}): ClaimResource => {
    scene.beginRun();
    const claim = new ClaimResource(scene.run);
    claim.check({ name: 'port 80/tcp', stack: 'other', stacks: { one: [], other: [], ...needs } });
    return claim;
  };
  const ports = (): object =>
    Object.fromEntries(scene.services.map(({ Spec }) => [Spec.Name, Spec.EndpointSpec?.Ports?.[0]?.PublishedPort]));

  it('is waited for while the owner moves to another port', async () => {
    await Promise.all([other?.up(on(80)), one?.up(on(81))]);
    expect(ports()).toEqual({ one_web: 81, other_web: 80 });
    expect(scene.statuses.join()).toContain(
      'waiting for another stack to release a port, volume or network that this stack needs: 80/tcp is already published by the service one_web',
    );
  });

  it('is waited for before the owner begins to move', async () => {
    await Promise.all([other?.up(on(80)), sleep(1000).then(() => one?.up(on(81)))]);
    expect(ports()).toEqual({ one_web: 81, other_web: 80 });
  });

  it('is waited for while the owner’s change is still unknown', async () => {
    one?.preview(on(80), { managers: UNKNOWN });
    await Promise.all([other?.up(on(80)), sleep(1000).then(() => one?.up(on(81)))]);
    expect(ports()).toEqual({ one_web: 81, other_web: 80 });
  });

  it('is refused at once if the owner has failed to move, and waited for when it moves in the next run', async () => {
    scene.simulation.swarm.workload.brokenImages.add('broken:1');
    await expect(one?.up('services: {web: {image: broken:1, ports: ["81:80"]}}')).rejects.toThrow('rolled back');
    expect(await refusalOf(other?.up(on(80)) ?? Promise.resolve())).toContain(
      '80/tcp is already published by the service one_web',
    );
    beginRun();
    await Promise.all([other?.up(on(80)), sleep(1000).then(() => one?.up(on(81)))]);
    expect(ports()).toEqual({ one_web: 81, other_web: 80 });
  });

  it('is waited for while the owner is removed', async () => {
    await Promise.all([one?.down(), other?.up(on(80))]);
    expect(ports()).toEqual({ other_web: 80 });
  });

  it('is refused if the owner stays unchanged', async () => {
    await one?.up(on(80));
    expect(await refusalOf(other?.up(on(80)) ?? Promise.resolve())).toContain(
      '80/tcp is already published by the service one_web',
    );
  });

  it('is refused at once if the owner depends on the waiting stack through a third one', async () => {
    beginRun({ one: ['third'], third: ['other'] });
    expect(await refusalOf(other?.up(on(80)) ?? Promise.resolve())).toContain(
      '80/tcp is already published by the service one_web',
    );
  });

  it('is refused as soon as a dependency of the owner has failed, as Pulumi skips the owner then', async () => {
    beginRun({ one: ['third'] });
    scene.simulation.swarm.workload.brokenImages.add('broken:1');
    const third = new StackRun(scene, 'third').up('services: {web: {image: broken:1}}');
    const refused = refusalOf(other?.up(on(80)) ?? Promise.resolve());
    await expect(third).rejects.toThrow('third_web 0/1 running');
    expect(await refused).toContain('80/tcp is already published by the service one_web');
  });

  it('is refused in a preview too if the owner depends on the waiting stack', () => {
    const claim = { name: 'port 80/tcp', stack: 'other', stacks: {} };
    const outputs = { name: 'port 80/tcp', stack: 'one' };
    const preview = (): unknown => beginRun({ one: ['other'] }).preview(claim, { id: '', inputs: claim, outputs });
    expect(preview).toThrow(/one still uses it, but depends on other.*\n.*remove it from one in a separate run first/);
  });

  it('is refused if each stack waits for the other', async () => {
    await other?.up(on(81));
    const refusals = await Promise.all(
      [one?.up(on(81)), other?.up(on(80))].map((run) => refusalOf(run ?? Promise.resolve())),
    );
    expect(refusals.join()).toMatch(
      /81\/tcp is already published by the service other_web.*80\/tcp is already published by the service one_web/s,
    );
  });
});
