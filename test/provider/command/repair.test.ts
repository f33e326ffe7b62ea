/**
 * Docker breaks on the node of a database, and then on the only manager, with the real Pulumi engine on simulated machines.
 * The long form is matrix/failures/incidents.
 * @steps
 */
import { type Environment } from '../../support/environment';
import { succeed } from '../../support/story/result';
import { DATABASE_STACKS } from '../../support/probes/database';
import { simulatedEnvironment, type SimulatedNode } from '../../support/simulation/environment';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';
import { eventually } from '../../support/story/eventually';

const NAME = 'e2e-repair';
const PANIC = ['panic: bad page', 'github.com/moby/swarmkit/v2/agent.(*worker).Init()'];
const { simulation, lan, key, createEnvironment } = machinesForPulumi();
let environment: Environment;

const status = (): Promise<string> => environment.commandOrFail('status');
const repair = (...options: string[]): Promise<string> => environment.commandOrFail('repair', ...options);

async function breakDocker(name: string, startError: string[]): Promise<void> {
  const machine = simulation.machine(name);
  machine.startError = startError;
  machine.setEngine('down');
  await eventually(() => {
    simulation.swarm.settle();
    expect(machine.membership?.member.state).toBe('down');
  });
}

beforeAll(async () => {
  simulation.addMachines(3);
  await lan.connect();
  const nodes = new Map<string, SimulatedNode>([
    ['n1', { role: 'manager' }],
    ['n2', { role: 'worker' }],
    ['n3', { role: 'worker' }],
  ]);
  environment = await createEnvironment(NAME, {
    ...simulatedEnvironment(lan.machines, key.path, nodes),
    stacks: DATABASE_STACKS,
  });
  succeed(await environment.up());
});

const holder = (): string => simulation.machines.find(({ volumes }) => volumes.has('shop_data'))?.name ?? '';
const idle = (): string => ['n2', 'n3'].find((name) => name !== holder()) ?? '';

it('a worker whose Docker fails to start fails no run, and the warning quotes its journal', async () => {
  await breakDocker(idle(), ['unknown flag: --no-such-flag']);
  for (const refresh of [true, false])
    expect(succeed(await environment.up({ refresh })).text).toContain(
      'Docker has failed: unknown flag: --no-such-flag',
    );
});

it('repair starts Docker once the cause is gone, and goes no further before', async () => {
  expect(await repair()).toMatch(/starting Docker\n[^]*no further step helps[^]*unknown flag/);
  simulation.machine(idle()).startError = undefined;
  expect(await repair()).toContain(`${NAME}: healthy`);
});

it('repair kills no Docker that registers again by itself', async () => {
  const { membership } = simulation.machine(idle());
  if (!membership) throw new Error('the worker is in no swarm');
  const state = jest.spyOn(membership.member, 'state', 'get').mockReturnValue('down');
  const register = (): Promise<void> => {
    state.mockRestore();
    return Promise.resolve();
  };
  const text = await environment.cutOff('repair', /waiting up to a minute|killing/, register);
  expect(text).toContain(`${NAME}: healthy`);
  expect(text).not.toContain('killing');
});

it('repair asks before it discards a swarm state, and the node joins again', async () => {
  await breakDocker(idle(), PANIC);
  expect(await status()).toMatch(/panic: bad page .*\n {2}fix: discard the node’s swarm state/);
  expect(await repair()).toContain('add --yes');
  expect(simulation.machine(idle()).membership).toBeDefined();
  expect(await repair('--yes')).toContain(`${NAME}: healthy`);
});

it('status and logs use the machines while the only manager is broken', async () => {
  await breakDocker('n1', PANIC);
  const text = await status();
  expect(text).toMatch(/its only manager doesn’t work.*\n {2}fix: form the swarm again/);
  expect(text).not.toMatch(/start the machine|join again/);
  expect(await environment.commandOrFail('logs', 'shop')).toContain('no manager answers for the swarm');
});

it('repair forms the swarm again, and the database finds its volume', async () => {
  const volume = simulation.machine(holder()).volumes.get('shop_data');
  expect(await repair()).toContain('You lose the releases');
  expect(await repair('--yes')).toContain(`${NAME}: healthy`);
  expect(simulation.machine(holder()).volumes.get('shop_data')).toBe(volume);
});
