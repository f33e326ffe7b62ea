/** When the verdict of `up` takes the answers that the machines have given while Pulumi was running. */
import { declaredIn } from '../../../../command/declared';
import { HeadStart } from '../../../../command/deploy/head-start';
import type { RunEvent } from '../../../../command/project/pulumi/events';
import { resourcesOf, stateInFile } from '../../../../command/project/pulumi/state';
import type { SwarmSnapshot } from '../../../../core/swarm/snapshot';
import { Access } from '../../../../operations/access/access';
import { readSwarm } from '../../../../operations/access/services';
import { readDeployments } from '../../../../operations/health';
import * as answers from '../../../../operations/health/answers';
import { aNode, aService, aTask } from '../../core/swarm/builders';

jest.mock('../../../../command/declared');
jest.mock('../../../../command/project/pulumi/settings', () => ({ readProjectFile: () => ({ name: 'shop' }) }));
jest.mock('../../../../command/project/pulumi/state');
jest.mock('../../../../operations/access/services');
jest.mock('../../../../operations/health');
jest.mock('../../../../operations/health/answers', () => ({
  ...jest.requireActual<typeof answers>('../../../../operations/health/answers'),
  askMachines: jest.fn(),
}));

const urnOf = (type: string, name: string): string => `urn:pulumi:production::shop::swarm:index:${type}::${name}`;
const [SHOP, BLOG, HOST] = [urnOf('Stack', 'shop'), urnOf('Stack', 'blog'), urnOf('Host', 'a')];
const declared = { nodes: [], exposures: [], filteringNodes: [], backupNodes: [], isReplacingFilters: () => false };
const histories = new Map();
const web = aService();
const GOOD = {
  number: 0,
  nodes: [],
  paused: [],
  reachability: [],
  filterProblems: [],
  backups: [],
  certificates: [],
  routes: [],
  siteErrors: [],
};

let snapshot: SwarmSnapshot;
let headStart: HeadStart;

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const begin = (urn: string, op = 'update'): RunEvent => ({ type: 'begin', step: { op, urn } });
const end = (urn: string, outcome = 'done'): RunEvent => ({ type: 'end', step: { urn }, outcome }) as RunEvent;
const progress = (urn: string, state: string): RunEvent => ({ type: 'progress', urn, progress: { state } }) as RunEvent;

async function start(nodes = 1): Promise<void> {
  const stored = Array.from({ length: nodes }, (_, index) => ({ urn: `n${index}`, type: 'swarm:index:Node' }));
  const resources = [...stored, { urn: SHOP, type: 'swarm:index:Stack' }];
  jest.mocked(stateInFile).mockReturnValue({ deployment: { resources } });
  headStart.begin({ project: {}, environment: 'production' } as never);
  await settle();
}

async function follow(...events: RunEvent[]): Promise<void> {
  for (const event of events) {
    headStart.follow(event);
    await settle();
  }
}

/** Returns which inquiry the verdict gets, counted from 1, and whether that was made before. */
async function verdict(): Promise<string> {
  const before = jest.mocked(answers.askMachines).mock.calls.length;
  const { number } = (await headStart.askMachines({ declared, histories, snapshot }, {} as never)) as typeof GOOD;
  return `${number} ${number <= before ? 'early' : 'now'}`;
}

beforeEach(() => {
  jest.restoreAllMocks();
  let asked = 0;
  snapshot = { nodes: [aNode({ name: 'a' })], services: [web], tasks: [aTask(web, { node: 'a' })] };
  headStart = new HeadStart();
  jest.mocked(resourcesOf).mockReturnValue([]);
  jest.mocked(declaredIn).mockReturnValue(declared as never);
  jest.mocked(readDeployments).mockResolvedValue({ histories } as never);
  jest.mocked(readSwarm).mockImplementation(() => Promise.resolve(snapshot));
  jest.mocked(answers.askMachines).mockReset();
  jest.mocked(answers.askMachines).mockImplementation(() => Promise.resolve({ ...GOOD, number: ++asked }));
});

it('a run without changes has the answers from its start, but a verdict that waits asks again', async () => {
  await start();
  await follow(begin(SHOP, 'same'), end(SHOP));
  expect([await verdict(), await verdict()]).toEqual(['1 early', '2 now']);
});

it('a release has the answers from the time when all its stacks only watch their tasks', async () => {
  await start();
  await follow(begin(SHOP), begin(BLOG), progress(SHOP, 'watching'), progress(BLOG, 'running'));
  expect(answers.askMachines).toHaveBeenCalledTimes(1);
  await follow(progress(BLOG, 'watching'), progress(SHOP, 'watching'), end(SHOP), end(BLOG));
  expect(await verdict()).toBe('2 early');
  expect((await headStart.reusable())?.decrypted.map(({ urn }) => urn)).toEqual(['n0']);
});

it.each<[string, () => unknown]>([
  ['a step has begun', () => follow(begin(SHOP), end(SHOP))],
  ['a task was replaced', () => (snapshot = { ...snapshot, tasks: [aTask(web, { node: 'a' })] })],
  ['a service was changed', () => (snapshot = { ...snapshot, services: [aService({ image: 'web:2' })] })],
  ['a node has gone down', () => (snapshot = { ...snapshot, nodes: [aNode({ name: 'a', state: 'down' })] })],
  ['the answers are old', () => jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 16_000)],
])('the machines are asked again if %s', async (_, change) => {
  await start();
  await change();
  expect(await verdict()).toBe('2 now');
});

it.each([
  ['a machine changes', begin(HOST)],
  ['the state is refreshed', begin(SHOP, 'refresh')],
  ['a step fails', end(SHOP, 'failed')],
])('the connections are closed, and nothing is kept, if %s', async (_, event) => {
  const close = jest.spyOn(Access.prototype, 'close');
  await start();
  await follow(event, begin(SHOP), progress(SHOP, 'watching'));
  expect(close).toHaveBeenCalledTimes(1);
  expect([await headStart.reusable(), await verdict()]).toEqual([undefined, '2 now']);
});

it('an early failure is left to the verdict', async () => {
  jest.mocked(readSwarm).mockRejectedValueOnce(new Error('no manager answers'));
  await start();
  expect(await verdict()).toBe('1 now');
});

it('a fault, or a missing answer, is only reported if it is still there in the end', async () => {
  jest
    .mocked(answers.askMachines)
    .mockResolvedValueOnce({ ...GOOD, routes: [{ target: 'shop_web:80', node: 'a', state: 'unknown' }] });
  await start();
  await verdict();
  expect(answers.askMachines).toHaveBeenCalledTimes(2);
});

it('a large swarm is only asked at the end', async () => {
  await start(9);
  expect(await verdict()).toBe('1 now');
});
