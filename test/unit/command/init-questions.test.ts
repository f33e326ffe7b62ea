import { createInterface, type Interface } from 'node:readline/promises';
import { commandInFolder } from '../../support/command/command';

jest.mock('node:readline/promises', () => ({ createInterface: jest.fn() }));
jest.mock('../../../command/project/local-ssh', () => ({ hasOpenSsh: () => false }));

const { run, write, read, said } = commandInFolder();
const { isTTY } = process.stdin;

afterEach(() => {
  process.stdin.isTTY = isTTY;
});

/** Returns the roles and addresses that init writes. @param answers one for each question; undefined for no terminal */
async function init(answers: string[] | undefined, ...options: string[]): Promise<string[]> {
  write('node_modules/pulumi-swarm/package.json', '{}');
  process.stdin.isTTY = answers !== undefined;
  let asked = 0;
  const question = (text: string): string | undefined => {
    said.push(text);
    return answers?.[asked++];
  };
  jest.mocked(createInterface).mockReturnValue({ question, close: jest.fn() } as unknown as Interface);
  expect([await run('init', ...options), asked]).toEqual([0, answers?.length ?? 0]);
  return [...read('Pulumi.production.yaml').matchAll(/role: (\w+)\n +\w+: (.*)/g)].map(
    ([, role, at]) => `${role} ${at}`,
  );
}

it.each([
  [['10.0.0.1', '', ''], ['manager 10.0.0.1']],
  [['10.0.0.1', 'none', ''], ['manager 10.0.0.1']],
  [['', '', ''], ['manager 192.0.2.11']],
  [
    ['a', 'b, c', ''],
    ['manager a', 'worker b', 'worker c'],
  ],
])('the answers %j make the nodes %j', async (answers, nodes) => {
  expect(await init(answers)).toEqual(nodes);
});

it('init asks nothing if the command line names the managers', async () => {
  expect(await init([], '--managers', 'a')).toEqual(['manager a']);
});

it.each([
  ['10.0.0.1', 'address'],
  ['127.0.0.1', 'host'],
  ['::1', 'host'],
])('init writes %s as the `%s` of its node', async (at, key) => {
  await init([], '--managers', at);
  expect(read('Pulumi.production.yaml')).toContain(` ${key}: ${at}\n`);
});

it('without a terminal or options, init writes an example of three nodes', async () => {
  expect(await init(undefined)).toEqual(['manager 192.0.2.11', 'worker 192.0.2.12', 'worker 192.0.2.13']);
});

it.each([
  [[], ['a', '', 'ada']],
  [
    ['--state', 's3://states'],
    ['a', '', ''],
  ],
  [['--kind', 'aws', '--state', 'cloud'], []],
])('the questions and the output of init %j fit 80 columns', async (options, answers) => {
  await init(answers, ...options);
  expect(await run('init', 'staging', '--managers', 'b')).toBe(0);
  expect(said.join('\n').match(/.{81,}/g)).toBeNull();
});
