/**
 * What commands ask and report, with the real Pulumi engine on simulated machines. Each test continues where the one before
 * has ended. test/matrix/command/commands.test.ts has the rarer cases.
 * @steps
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { QUICK } from '../../support/simulation/pace';
import { Shop } from '../../support/simulation/shop';

const shop = new Shop('e2e-commands');
const { simulation } = shop;
const powers = (): string[] => simulation.machines.map(({ power }) => power);

it('status lists a node by its name after it has lost its host name, and warns', async () => {
  const member = simulation.machine('n2').membership?.member ?? {};
  Object.assign(member, { hostname: 'm11' });
  const text = await shop.environment.command('status').finally(() => Object.assign(member, { hostname: 'n2' }));
  expect(text).toMatch(/^n2 +worker +ready[^]*^warning: n2 has the host name m11/m);
});

it('up without a terminal shows the nodes and stacks that would go, and refuses', async () => {
  shop.configure({ n1: { role: 'manager' }, n2: { role: 'worker' } }, { stacks: {} });
  const text = await shop.failure('up');
  shop.configure();
  expect(text.match(/(?<=^ {2}remove +)\w+ \w+/gm)).toEqual(['node n3', 'stack shop']);
  expect(text).toContain('Volumes stay on their machines: shop_data\nNo backups are set up.');
  expect(text).toContain('fix: to agree, add --yes');
  expect([simulation.swarm.members.length, simulation.swarm.workload.services.size]).toEqual([3, 2]);
});

it('up --verbose without changes asks nothing, counts all services, and fails if one of them is gone', async () => {
  const { workload } = simulation.swarm;
  for (const { ID, Spec } of workload.services.values()) if (Spec.Name === 'shop_db') workload.remove(ID);
  const text = await shop.failure('up', '--verbose');
  expect(text).toContain('3 nodes, 2 services');
  expect(text).toMatch(/^shop_agent +3\/3 /m);
  expect(text).toContain('shop_db: is not in the swarm');
});

it('off stops nothing after a wrong answer', async () => {
  const { status, text } = await shop.answer('off', 'no\n');
  expect(text).toMatch(/switch off {2}n1, n2, n3[^]*not confirmed/);
  expect([status, powers()]).toEqual([1, ['on', 'on', 'on']]);
});

it('logs fails if a node with tasks is down, and names it', async () => {
  simulation.machine('n3').setPower('off');
  simulation.swarm.settle();
  await sleep(QUICK.down);
  expect(await shop.failure('logs', 'shop_agent')).toContain('lacks the lines of nodes that are down: n3');
});

it('down says what stays, and fails for a machine that could not leave', async () => {
  const { status, text } = await shop.answer('down', 'e2e-commands\n');
  expect(text).toMatch(/done +dissolve the swarm[^]*Volumes stay on their machines: shop_data/);
  expect(text).toContain('its containers may still run on n3 (unreachable)\n');
  expect(status).toBe(1);
  expect(simulation.machines.filter(({ membership }) => membership).map(({ name }) => name)).toEqual(['n3']);
});
