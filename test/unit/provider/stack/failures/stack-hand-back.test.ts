/** What has answered before a failed run still answers, when sites and ports change hands. On a simulated swarm. */
import { Agreements } from '../../../../../core/agreements';
import { mapValues } from '../../../../../core/records';
import { type Intent } from '../../../../../core/swarm/takeover/intent';
import { outlineOf } from '../../../../../core/swarm/data/volumes/outline';
import { portStatuses } from '../../../../../operations/health/network/ports';
import { type Diff } from '../../../../../provider/protocol/resource';
import { ClaimResource } from '../../../../../provider/resources/claim/resource';
import { StoredStacks } from '../../../../../provider/resources/stack/state/stored-stacks';
import { modelOf } from '../../../core/compose/fixtures/read';
import type * as simulatedTime from '../../../../support/simulated-time';
import { Scene } from '../../../../support/simulation/scene';
import { StackRun } from '../../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../../support/simulated-time').simulatedTimers(),
);

const PROXY = 'https_tls-proxy';
const CLAIM = 'urn:pulumi:test::swarm::swarm:index:Environment$swarm:stacks:ComposeStack$swarm:index:Claim::claim';

let scene: Scene;
let app: StackRun;
beforeEach(async () => {
  scene = await Scene.start();
  scene.simulation.swarm.workload.brokenImages.add('broken:1');
  app = new StackRun(scene, 'app');
});

/** Returns the published ports of each service that has a running task. */
function running(): Record<string, unknown[]> {
  const tasks = scene.simulation.swarm.workload.list().filter(({ Status }) => Status.State === 'running');
  const services = scene.services.filter(({ ID }) => tasks.some(({ ServiceID }) => ServiceID === ID));
  return Object.fromEntries(
    services.map(({ Spec }) => [Spec.Name, Spec.EndpointSpec?.Ports?.map(({ PublishedPort }) => PublishedPort) ?? []]),
  );
}

describe('a stack that gets a site', () => {
  const WITHOUT_PORT = 'services: {web: {image: web:1}}';
  const on = (port: number, mode = 'ingress'): string =>
    `services: {web: {image: web:1, ports: [{published: ${port}, target: 80, mode: ${mode}}]}}`;
  const proxies = (service = 'app_web', image = 'caddy:1'): string =>
    `services: {tls-proxy: {image: ${image}, labels: {pulumi-swarm.route.a.org/: "${service}:80"},
      ports: [{published: 80, target: 80, mode: host}]}}`;
  const beginRun = (stacks: Record<string, string>): void => {
    scene.beginRun();
    scene.run.firstContact.intent = { stacks: mapValues(stacks, (text) => modelOf(text)) } as Partial<Intent> as Intent;
  };
  let https: StackRun;
  beforeEach(() => {
    https = new StackRun(scene, 'https', 'urn of https');
  });
  const turnHttpsOn = async (before: string): Promise<void> => {
    await app.up(before);
    beginRun({ app: WITHOUT_PORT, https: proxies() });
    await app.up(WITHOUT_PORT);
  };

  it.each([
    [80, 'ingress'],
    [80, 'host'],
    [8080, 'ingress'],
  ])('keeps port %i in mode %s until a later run deploys the proxies, and has no drift then', async (port, mode) => {
    await turnHttpsOn(on(port, mode));
    expect(running()).toEqual({ app_web: [port] });
    beginRun({ app: WITHOUT_PORT, https: proxies() });
    expect(await app.up(WITHOUT_PORT)).toEqual([]);
    await https.up(proxies());
    expect(running()).toEqual({ app_web: [], [PROXY]: [80] });
    await app.refresh();
    expect(app.preview(WITHOUT_PORT)).toEqual([]);
  });

  it.each([80, 8080])('has port %i after the proxies have failed, also after its next release', async (port) => {
    await turnHttpsOn(on(port));
    await expect(https.up(proxies('app_web', 'broken:1'))).rejects.toThrow(
      port === 80 ? 'app_web has port 80 again' : PROXY,
    );
    expect(running()).toEqual({ app_web: [port] });
    await app.up('services: {web: {image: web:2}}');
    expect(running()).toEqual({ app_web: [port] });
  });

  it('isn’t said to have closed a port that it keeps', async () => {
    await turnHttpsOn(on(8080));
    const declared = { ports: [], rules: { policy: 'closed' as const, allow: [] } };
    expect(portStatuses({ services: scene.services, nodes: [] }, [declared])).toMatchObject([
      { port: '8080/tcp', reachedBy: 'as before, until the proxies are deployed' },
    ]);
  });

  it('keeps its own former proxy until the proxies work', async () => {
    await turnHttpsOn('services: {web: {image: web:1}, nginx: {image: nginx:1, ports: ["80:80"]}}');
    const more = { claims: ['port 80/tcp'] };
    await expect(https.up(proxies('app_web', 'broken:1'), more)).rejects.toThrow('previous version: app_nginx');
    expect(running()).toEqual({ app_web: [], app_nginx: [80] });
    await https.up(proxies(), more);
    expect(running()).toEqual({ app_web: [], [PROXY]: [80] });
  });

  it('keeps a renamed service while the site leads to it', async () => {
    await turnHttpsOn(WITHOUT_PORT);
    await https.up(proxies());
    const renamed = 'services: {www: {image: web:1}}';
    beginRun({ app: renamed, https: proxies('app_www') });
    await app.up(renamed);
    expect(running()).toEqual({ app_web: [], app_www: [], [PROXY]: [80] });
    await https.up(proxies('app_www'));
    expect(running()).toEqual({ app_www: [], [PROXY]: [80] });
    await app.refresh();
    expect(app.preview(renamed)).toEqual([]);
  });

  it('closes the port with its claim if the site has left the program', async () => {
    await turnHttpsOn(on(8080));
    beginRun({ app: WITHOUT_PORT });
    await app.up(WITHOUT_PORT);
    const claim = { name: 'port 8080/tcp', stack: 'app', stacks: {} };
    await new ClaimResource(scene.run).delete(
      { id: '', inputs: claim, outputs: claim },
      { ...scene.context, urn: CLAIM },
    );
    expect(running()).toEqual({ app_web: [] });
  });

  it('leaves the port to another stack only if that works', async () => {
    await app.up(on(8080));
    beginRun({ app: WITHOUT_PORT, https: proxies(), blog: on(8080) });
    await app.up(WITHOUT_PORT);
    const blog = new StackRun(scene, 'blog');
    await expect(blog.up(on(8080).replace('web:1', 'broken:1'))).rejects.toThrow('app_web has port 8080 again');
    expect(running()).toEqual({ app_web: [8080] });
    await blog.up(on(8080));
    expect(running()).toEqual({ app_web: [], blog_web: [8080] });
  });

  it('doesn’t keep a private port that opens for the proxies', async () => {
    await app.up(on(80), { portRules: { policy: 'closed', allow: [] } });
    beginRun({ app: WITHOUT_PORT, https: proxies() });
    await app.up(WITHOUT_PORT);
    expect(running()).toEqual({ app_web: [] });
  });

  it('closes the port of a service without a site at once', async () => {
    await turnHttpsOn(on(8080));
    await app.up('services: {web: {image: web:1}, db: {image: db:1, ports: ["5432:5432"]}}');
    await app.up('services: {web: {image: web:1}, db: {image: db:1}}');
    expect(running()).toEqual({ app_web: [8080], app_db: [] });
  });

  it('closes a port at once if the site is served already', async () => {
    await app.up(on(8080));
    await https.up(proxies());
    await turnHttpsOn(on(8080));
    expect(running()).toEqual({ app_web: [], [PROXY]: [80] });
  });
});

describe('a stack that is replaced', () => {
  const claims = ['port 80/tcp', 'volume rows'];
  const shop = (web = 'web:1', db = 'db:1'): string =>
    `{services: {web: {image: ${web}, ports: ["80:80"], depends_on: [db]}, db: {image: ${db}, volumes: ["rows:/data"]}},
      volumes: {rows: {name: rows}}}`;
  const diffOf = (name: string, from: string, stack: string, urn = CLAIM): Diff => {
    const old = { name, stack: from, stacks: {} };
    const news = { name, stack, stacks: { [stack]: [] } };
    return new ClaimResource(scene.run).diff({ id: name, inputs: old, outputs: old }, news, {
      urn,
      agreements: new Agreements('test'),
      warn: jest.fn(),
    });
  };
  const replace = (from: string, to: string, text: string, stack = new StackRun(scene, to)): Promise<string[]> => {
    scene.beginRun();
    for (const name of claims) diffOf(name, from, to);
    scene.run.stacks.receiveList('all', { outlines: { [to]: outlineOf(to, modelOf(text)) } });
    return stack.up(text, { claims, lists: ['all'] });
  };
  beforeEach(async () => {
    // The guard of renames reads the state, which Pulumi would have.
    jest.spyOn(StoredStacks.prototype, 'beside').mockResolvedValue({ app: null, next: null });
    jest.spyOn(StoredStacks.prototype, 'lost').mockResolvedValue({});
    await app.up(shop(), { claims });
  });

  it('is only removed first for a network, a folder, or a program’s own claim', () => {
    const kinds = [...claims, 'network front', 'subnet 10.9.0.0/24', 'folder /srv'];
    const isReplaced = ({ changes }: Diff): boolean => changes.stack?.replace === true;
    expect(kinds.filter((name) => !isReplaced(diffOf(name, 'app', 'next')))).toEqual(claims);
    expect(isReplaced(diffOf('port 80/tcp', 'app', 'next', 'urn'))).toBe(true);
  });

  it('gets its port and its database back if the successor fails', async () => {
    await expect(replace('app', 'next', shop('broken:1'))).rejects.toThrow('previous version: app_db, app_web');
    expect(running()).toEqual({ app_db: [], app_web: [80] });
  });

  it('doesn’t get its database back after a newer image has run on the data', async () => {
    await expect(replace('app', 'next', shop('broken:1', 'db:2'))).rejects.toThrow('previous version: app_web');
    expect(running()).toEqual({ next_db: [], app_web: [80] });
  });

  it.each([
    ['broken:1', 'app_db'],
    ['wiki:1', 'next_db'],
  ])('and has a site waits for the release of another stack: after %s, %s runs', async (image, database) => {
    await scene.deploy('services: {tls-proxy: {image: caddy:1, labels: {pulumi-swarm.route.a.org/: "app_web:80"}}}', {
      name: 'https',
    });
    await Promise.allSettled([
      replace('app', 'next', shop()),
      new StackRun(scene, 'wiki').up(`services: {web: {image: ${image}}}`),
    ]);
    expect(Object.keys(running()).filter((name) => name.endsWith('_db'))).toEqual([database]);
  });

  it('is deployed again if it is put back before Pulumi has removed it', async () => {
    await replace('app', 'next', shop());
    expect(running()).toEqual({ next_db: [], next_web: [80] });
    await replace('next', 'app', shop(), app);
    expect(running()).toEqual({ app_db: [], app_web: [80] });
  });
});
