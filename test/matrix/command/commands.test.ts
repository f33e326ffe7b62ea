/** Continues test/provider/command/commands.test.ts with the rarer and slower cases, on simulated machines. */
import { make } from '../../support/command/make';
import { NODES, Shop } from '../../support/simulation/shop';

const NAME = 'e2e-more-commands';
const shop = new Shop(NAME);
const { simulation } = shop;
const powerAll = (power: 'on' | 'off'): void => {
  for (const machine of simulation.machines) machine.setPower(power);
};
const stackUrn = async (): Promise<string> => {
  const { resources } = (await shop.environment.state()).deployment;
  return `'${resources.find(({ type }) => type === 'swarm:index:Stack')?.urn.replaceAll('$', () => '$$') ?? ''}'`;
};

afterEach(() => {
  shop.configure();
  powerAll('on');
});

it.each([
  ['Enter', '\n'],
  ['Ctrl-C', '\x03'],
  ['Ctrl-D', '\x04'],
])('down removes nothing after %s', async (_, keys) => {
  expect((await shop.answer('down', keys)).status).not.toBe(0);
  expect(simulation.swarm.workload.services.size).toBe(2);
});

it('down with a target asks only about that, and YES=0 is no consent', async () => {
  const text = await shop.failure('down', 'YES=0', `ARGS=--target-dependents --target ${await stackUrn()}`);
  expect(text.match(/(?<=^ {2}remove +)\w+ \w+/gm)).toEqual(['stack shop']);
});

it('up asks before it replaces a stack', async () => {
  expect(await shop.failure('up', `ARGS=--replace ${await stackUrn()}`)).toMatch(/replace +stack shop[^]*add YES=1/);
});

it('up shows the error of a preview that fails, and does not run', async () => {
  shop.configure(NODES, { stakcs: {} });
  expect(await shop.failure('up')).toMatch(/stakcs[^]*nothing was changed/);
});

it('up fails without changes if no manager answers', async () => {
  powerAll('off');
  expect(await shop.failure('up')).toContain(`it is unknown whether ${NAME} is running`);
});

it('off does not call a machine off that it cannot reach, and remembers those that it has switched off', async () => {
  simulation.machine('n3').setPower('off');
  expect(await shop.failure('off', 'YES=1')).toMatch(/unknown whether these machines are off.*reached: n3/);
  simulation.machine('n3').setPower('on');
  expect(await shop.environment.make('off', 'YES=1')).toContain('All 3 machines are off');
});

it.each(['outputs', 'preview'])('%s warns that the environment is off', async (target) => {
  const text = await make(
    ['--eval', `both: ; @$(MAKE) ${target} 2>&1`, 'both', `ENV=${NAME}`],
    shop.environment.variables,
  );
  expect(text).toContain(`warning: this checkout has run \`off\` for ${NAME}`);
});

it('on asks before it removes a node, and brings the services back', async () => {
  shop.configure({ n1: { role: 'manager' }, n2: { role: 'worker' } });
  expect(await shop.failure('on')).toMatch(/remove +node n3[^]*add YES=1/);
  expect(await shop.environment.make('on', 'YES=1')).toMatch(/^ {2}done +remove node n3 /m);
  expect(await shop.environment.makeOrFail('status')).toMatch(/^shop_agent +2\/2 /m);
});

it('up asks nothing for a node that is added or renamed', async () => {
  shop.configure({ ...NODES, n2: { role: 'worker', name: 'second' } });
  expect(await shop.environment.make('up')).toMatch(/^second +worker/m);
});

it('up asks nothing for a new node if the addresses of all nodes are detected', async () => {
  const worker = { role: 'worker', address: undefined } as const;
  const before = { n1: { ...worker, role: 'manager' }, n2: worker } as const;
  shop.configure(before);
  await shop.environment.make('up', 'YES=1');
  shop.configure({ ...before, n3: worker });
  expect((await shop.environment.make('up')).match(/^n\d +(manager|worker) /gm)).toHaveLength(3);
});

it('up removes a stack after the right answer', async () => {
  shop.configure(NODES, { stacks: {} });
  expect((await shop.answer('up', `${NAME}\n`)).status).toBe(0);
  expect(simulation.swarm.workload.services.size).toBe(0);
});

it('on fails if a worker is down at its end, of which up only warns', async () => {
  shop.configure(NODES, { stacks: {} });
  simulation.faults.add({
    machine: 'n3',
    request: 'exec true',
    happens: (machine) =>
      void setTimeout(() => {
        machine.setPower('off');
      }, 200),
  });
  expect(await shop.failure('on', 'YES=1')).toMatch(/not everything in .* is running\n {2}n3: down/);
  expect(await shop.environment.make('up')).toContain(`${NAME}: unhealthy, see the warnings above`);
});

it('down asks nothing with confirm: false', async () => {
  shop.configure(NODES, { confirm: false });
  expect(await shop.environment.make('down')).toContain('The machines keep Docker');
});
