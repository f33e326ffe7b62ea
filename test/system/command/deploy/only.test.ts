/** What `--only` leaves out of a run, and what it refuses. test/provider/command/only.test.ts runs it with Pulumi. */
import * as fc from 'fast-check';
import { select } from '../../../../command/deploy/only/select';
import { type PreviewStep, type StepState, plannedIn } from '../../../../command/project/pulumi/steps';
import { proxyCompose } from '../../../../core/https/compose';
import type { Proxies, Site } from '../../../../core/https/sites';
import { nameOf } from '../../../../core/state/urn';
import { Clone } from '../../../support/command/clone';

type Inputs = Record<string, unknown>;

/** Returns the step between two sets of inputs. @param type a kind of the provider `swarm`, or the types of a URN */
function step(type: string, name: string, before?: Inputs, after?: Inputs, more: Partial<StepState> = {}): PreviewStep {
  const types = type.includes(':') ? type : `swarm:index:${type}`;
  const state = (inputs?: Inputs) => inputs && { type: types, custom: true, inputs: { name, ...inputs }, ...more };
  const isSame = JSON.stringify(before) === JSON.stringify(after);
  const op = isSame ? 'same' : before ? (after ? 'update' : 'delete') : 'create';
  return { op, urn: `urn:pulumi:home::swarm::${types}::${name}`, oldState: state(before), newState: state(after) };
}

/** Returns the inputs of a stack with the service web. */
const runs = (image: string, ...published: number[]): Inputs => ({
  overrides: { web: { image } },
  model: { services: { web: { image, ports: published.map((port) => ({ published: port, protocol: 'tcp' })) } } },
});

const SWARM = [step('Cluster', 'home', {}, {}), step('Node', 'n1', { role: 'manager' }, { role: 'manager' })];
const SHOP = step('Stack', 'shop', runs('app:1'), runs('app:2'));
const BLOG = step('Stack', 'blog', runs('app:1'), runs('app:2'));

const excluded = (names: string[], ...steps: PreviewStep[]): string[] =>
  select(names, plannedIn([...SWARM, ...steps])).excluded.map(nameOf);

it('lists the stacks of the file and of the state for an unknown name', () => {
  expect(() => excluded(['shpo'], SHOP, step('Stack', 'old', runs('old:1')))).toThrow(
    "there is no stack 'shpo'\n  fix: name one of: old, shop",
  );
});

it('leaves out every other stack with its parts, and no part of those that are named', async () => {
  const inputs = fc.constantFrom(undefined, runs('a:1'), runs('a:2'));
  const stack = fc.tuple(inputs, inputs, fc.boolean()).filter(([before, after]) => Boolean(before ?? after));
  const property = fc.property(fc.array(stack, { minLength: 1, maxLength: 5 }), (stacks) => {
    const steps = stacks.flatMap(([before, after], index) => {
      const part = (state?: Inputs) => state && { ...state, stack: `s${index}` };
      return [
        step('Stack', `s${index}`, before, after),
        ...['Claim', 'Scheduler'].map((kind) => step(kind, `s${index}`, part(before), part(after))),
      ];
    });
    const names = stacks.flatMap(([, , isNamed], index) => (isNamed || index === 0 ? `s${index}` : []));
    const left = select(names, plannedIn([...SWARM, ...steps])).excluded;
    const isOut = ({ op, urn }: PreviewStep) =>
      !names.includes(nameOf(urn)) && (op !== 'same' || urn.includes(':Stack:'));
    expect(left).toEqual(steps.filter(isOut).map(({ urn }) => urn));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

it('takes the image on the nodes along, but not another stack that runs it, nor another image', () => {
  const image = (name: string) => step('NodeImage', `n1/${name}`, { image: `${name}:1` }, { image: `${name}:2` });
  expect(excluded(['shop'], SHOP, BLOG, image('app'), image('pp'))).toEqual(['blog', 'n1/pp']);
});

it('takes a pushed image along, with the check of its builder', () => {
  const login = step('swarm:images:ImageBuilder$swarm:index:Script', 'n1-login', undefined, {});
  const image = (name: string) =>
    step('swarm:images:Image$docker:index/image:Image', name, { tag: 1 }, { tag: 2 }, { dependencies: [login.urn] });
  const shop = step('Stack', 'shop', runs('app:1'), runs('app:2'), { dependencies: [image('app').urn] });
  expect(excluded(['shop'], login, image('app'), image('pages'), shop)).toEqual(['pages']);
});

it('takes the promotion of its image along, but not that of another image', () => {
  const image = (name: string) => step('PromotedImage', name, { image: `${name}:1` }, { image: `${name}:2` });
  const shop = step('Stack', 'shop', runs('app:1'), runs('app:2'), { dependencies: [image('app').urn] });
  expect(excluded(['shop'], image('app'), image('pages'), shop)).toEqual(['pages']);
});

it('leaves out changes of nodes, and refuses if nodes join, leave or change their role', () => {
  const [worker, manager] = [{ role: 'worker' }, { role: 'manager' }];
  const changes = [step('Node', 'n2', worker, { ...worker, labels: 1 }), step('Engine', 'n2', {}, { version: '29' })];
  expect(select(['shop'], plannedIn([...SWARM, SHOP, ...changes])).postponed).toEqual(['Docker on n2', 'node n2']);
  for (const node of [
    step('Node', 'n2', undefined, worker),
    step('Node', 'n2', worker),
    step('Node', 'n2', worker, manager),
  ])
    expect(() => excluded(['shop'], SHOP, node)).toThrow('the members of the swarm or their roles change (node n2)');
  expect(() => select(['shop'], plannedIn([step('Cluster', 'home', undefined, {}), SHOP]))).toThrow('has no swarm yet');
});

it('asks for the other stack if it is needed and new, still needs a removed one, or hands a port over', () => {
  const db = step('Stack', 'db', undefined, runs('db:1'));
  const needing = (other: PreviewStep) =>
    step('Stack', 'shop', runs('a:1'), runs('a:2'), { dependencies: [other.urn] });
  expect(() => excluded(['shop'], db, needing(db))).toThrow(/needs stack db, which doesn’t exist yet.*\n.*--only db/);
  const old = step('Stack', 'old', runs('old:1'));
  expect(() => excluded(['old'], old, needing(old))).toThrow(/stack shop still needs stack old.*\n.*--only shop/);
  const claim = step('Claim', 'port 80/tcp', { stack: 'blog' }, { stack: 'shop' });
  expect(() => excluded(['shop'], SHOP, BLOG, claim)).toThrow(/passes from stack blog to shop.*\n.*--only blog/);
});

it('never leaves out a stack that has dropped a dependency, as Pulumi would corrupt its state', () => {
  const dropping = ({ oldState, ...rest }: PreviewStep): PreviewStep => ({
    ...rest,
    oldState: oldState && { ...oldState, dependencies: [SHOP.urn] },
  });
  expect(() => excluded(['shop'], SHOP, dropping(BLOG))).toThrow(
    /stack blog, which no longer depends on stack shop.*\n.*--only blog/,
  );
  expect(excluded(['shop', 'blog'], SHOP, dropping(BLOG))).toEqual([]);
  expect(excluded(['shop'], SHOP, dropping(step('Stack', 'blog', runs('app:1'), runs('app:1'))))).toEqual([]);
});

describe('the port filters', () => {
  const filter = (...published: number[]): Inputs => ({
    rules: { policy: 'open', allow: [] },
    ports: published.map((port) => ({ published: port, protocol: 'tcp', loopback: true })),
  });
  const stacks = [
    step('Stack', 'shop', runs('a:1'), runs('a:1', 81)),
    step('Stack', 'blog', runs('a:1', 82), runs('a:1')),
  ];
  const withFilter = (before?: Inputs, after?: Inputs) =>
    excluded(['shop'], ...stacks, step('PortFilter', 'n1', before, after));

  it('change for the stack’s own port, also the first one, and not for that of another', () => {
    expect(withFilter(filter(82), filter(81, 82))).toEqual(['blog']);
    expect(withFilter(undefined, filter(81))).toEqual(['blog']);
    expect(withFilter(filter(81, 82), filter(81))).toEqual(['blog', 'n1']);
  });

  it('never lose the port of a stack that keeps running, nor get other rules', () => {
    expect(() => withFilter(filter(82), filter(81))).toThrow(/ports of other stacks change too.*\n.*--only blog/);
    const closed = { ...filter(), rules: { policy: 'closed', allow: [] } };
    expect(() => withFilter(filter(), closed)).toThrow('the rules for published ports change');
  });
});

describe('the proxies', () => {
  const site = (stack: string, more: Partial<Site> = {}, network = `${stack}_default`): Site => ({
    names: [`${stack}.org`],
    routes: [{ path: '/', service: `${stack}_web`, port: 80, network }],
    issuer: 'acme',
    users: [],
    allow: [],
    redirects: [],
    compress: false,
    headers: {},
    ...more,
  });
  const serving = (sites: Site[], more: Partial<Proxies> = {}): Inputs => {
    const acme = { directory: 'https://acme.test/', email: 'ann@a.org' };
    return {
      compose: proxyCompose({
        image: 'caddy:2',
        hasAuthority: false,
        areSeveral: false,
        http: true,
        trustedProxies: [],
        acme,
        sites,
        ...more,
      }),
    };
  };
  const [shop, blog] = [site('shop'), site('blog', { issuer: 'own', chain: 'first' })];
  const to = (after: Inputs, names = ['shop'], detailedDiff = {}) =>
    excluded(names, SHOP, BLOG, { ...step('Stack', 'https', serving([blog]), after), detailedDiff });

  it('change for a site of the stack, and not for that of another or for their own settings', () => {
    expect(to(serving([blog, shop]))).toEqual(['blog']);
    expect(to(serving([{ ...blog, allow: ['10.0.0.0/8'] }]))).toEqual(['blog', 'https']);
    expect(to(serving([blog], { image: 'caddy:3' }))).toEqual(['blog', 'https']);
  });

  it.each<[string, Site[], object?]>([
    ['goes', []],
    ['gets another name', [{ ...blog, names: ['blog.org', 'www.blog.org'] }]],
    ['gets another certificate', [{ ...blog, chain: 'second' }]],
    ['gets another key', [blog], { 'secrets["site-blog.org.key"]': {} }],
    ['gets another network', [site('blog', { issuer: 'own', chain: 'first' }, 'blog_front')]],
  ])('refuse a site of the stack while that of another %s', (_, others, detailedDiff = {}) => {
    expect(() => to(serving([...others, shop]), ['shop'], detailedDiff)).toThrow(
      /sites of blog change too.*\n.*--only blog/,
    );
  });

  it('refuse a site while their own settings change, unless they are named too', () => {
    const after = serving([blog, shop], { image: 'caddy:3' });
    expect(() => to(after)).toThrow(/their own settings change too.*\n.*--only https/);
    expect(to(after, ['shop', 'https'])).toEqual(['blog']);
    const acme = { directory: 'https://acme.test/', email: 'bob@a.org' };
    const proxies = step('Stack', 'https', serving([shop]), serving([{ ...shop, users: ['ann'] }], { acme }));
    expect(() => excluded(['shop'], SHOP, proxies)).toThrow('their own settings change too');
  });

  it('are not created for the first site', () => {
    const proxies = step('Stack', 'https', undefined, serving([shop]));
    expect(() => excluded(['shop'], SHOP, BLOG, proxies)).toThrow('the first site needs proxies');
    expect(excluded(['blog'], SHOP, BLOG, proxies)).toEqual(['shop', 'https']);
  });
});

describe('the command', () => {
  let clone: Clone;
  beforeEach(() => {
    clone = new Clone();
    clone.environment('home', 'confirm: true');
    clone.deploy('home');
    const steps = [...SWARM, SHOP, BLOG, step('Stack', 'old', runs('old:1'))];
    clone.write('steps.json', JSON.stringify({ steps }));
    clone.pulumi('[ "$1" != preview ] || { cat steps.json; exit; }');
  });
  afterEach(() => {
    clone.remove();
  });

  it.each(['up', 'preview'])('%s previews once, names what waits, and asks nothing about it', (subcommand) => {
    const { status, stdout } = clone.command(`${subcommand} home --only shop`);
    expect([status, stdout]).toEqual([0, expect.stringContaining('without --only: stack blog, stack old')]);
    const [first, second] = clone.takeCalls();
    expect(first).toMatch(/^preview --stack home --show-sames /);
    expect(second).toMatch(new RegExp(`^${subcommand} .* --exclude \\*\\S+::blog --exclude \\*\\S+::old$`));
  });

  it.each([
    ['up home shop', 'for one stack, write: --only shop'],
    ['preview home --only shpo', 'name one of: blog, old, shop'],
    ['up home --only shop -- --target x', '--only and Pulumi’s --target exclude each other'],
  ])('%s is a mistake', (words, message) => {
    const { status, stderr } = clone.command(words);
    expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});
