/**
 * Managers that are lost for good, and never answer a login, with the real Pulumi engine on simulated machines.
 * @steps
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type SimulatedNode } from '../../support/simulation/environment';
import { QUICK } from '../../support/simulation/pace';
import { Shop } from '../../support/simulation/shop';

const NAME = 'e2e-lost-manager';
const shop = new Shop(NAME);
const { simulation } = shop;
const MANAGER: SimulatedNode = { role: 'manager' };
const SETTINGS = {
  limits: { quorumSeconds: 2 },
  backup: { repository: 'rest:http://127.0.0.1/backups', password: 'open sesame' },
};
const ADVICE = /check that the machine|can’t (leave by itself|read the swarm state|be reached, and keeps)/;

const members = (): string[] =>
  simulation.swarm.members.map(({ hostname, isManager }) => `${hostname}${isManager ? ' manager' : ''}`).sort();

async function lose(...names: string[]): Promise<void> {
  for (const name of names) {
    simulation.machine(name).setPower('cut');
    simulation.machine(name).dropConnections();
  }
  simulation.swarm.settle();
  await sleep(QUICK.down);
}

async function upWith(agreement: string, answer: string): Promise<{ status: unknown; text: string }> {
  const variables = jest.replaceProperty(process, 'env', { ...process.env, [agreement]: NAME });
  return shop.answer('up', `${answer}\n`).finally(() => {
    variables.restore();
  });
}

it('one run removes a lost manager of three, and makes another one a worker', async () => {
  shop.configure({ n1: MANAGER, n2: MANAGER, n3: MANAGER }, SETTINGS);
  await shop.environment.command('up');
  await lose('n3');
  shop.configure({ n1: MANAGER, n2: { role: 'worker' } }, SETTINGS);
  const { status, text } = await shop.answer('up', `${NAME}\n`);
  expect([status, members(), simulation.swarm.forced]).toEqual([0, ['n1 manager', 'n2'], []]);
  expect(text).toContain('warning: n3 doesn’t answer, and is removed without a login');
  expect(text).not.toMatch(ADVICE);
});

it('the question names a volume that the agreement gives up', async () => {
  shop.configure({ n2: MANAGER }, SETTINGS);
  const { text } = await upWith('SWARM_ALLOW_VOLUME_LOSS', 'no');
  expect(text).toMatch(/VOLUME_LOSS gives up data: n1 has the only copy of the volume shop_data[^]*not confirmed/);
});

it('the recovery from lost quorum has no advice for the managers that are given up', async () => {
  simulation.addMachines(1);
  await shop.lan.connect();
  shop.configure({ n1: MANAGER, n2: MANAGER, n4: MANAGER }, SETTINGS);
  await shop.environment.command('up');
  await lose('n2', 'n4');
  shop.configure({ n1: MANAGER }, SETTINGS);
  const { status, text } = await upWith('SWARM_ALLOW_QUORUM_LOSS', NAME);
  expect([status, members()]).toEqual([0, ['n1 manager']]);
  expect(text).not.toMatch(ADVICE);
});
