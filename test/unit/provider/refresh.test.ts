/** What a refresh shows, and a removal does, while no manager of the swarm answers. */
import { type PropertyMap } from '../../../core/state/values';
import { importSource } from '../../../environment/import-source';
import { type ProviderDefinition } from '../../../provider/protocol/definition';
import { provider } from '../../../provider/provider';
import { ClusterResource } from '../../../provider/resources/cluster/resource';
import { NodeResource } from '../../../provider/resources/node/resource';
import { PortFilterResource } from '../../../provider/resources/port-filter/resource';
import { SchedulerResource } from '../../../provider/resources/scheduler/resource';
import { Run } from '../../../provider/run/run';
import { StoredState } from '../../../provider/run/stored-state';
import { MemoryAccess } from '../../support/simulation/in-process';
import { Simulation } from '../../support/simulation/simulation';
import { contextOf, FakeSwarm } from '../../support/provider/swarm';

const noState = new StoredState(() => Promise.resolve([]));

describe('a refresh of a swarm of which no manager answers', () => {
  const context = contextOf('dev');
  const swarm = new FakeSwarm({ node1: 'unreachable', node2: 'unreachable', node3: 'unreachable' });
  let resources: ProviderDefinition['resources'];
  const managers = swarm.managers as unknown as PropertyMap[];
  const read = async (token: string, outputs: PropertyMap): Promise<PropertyMap | undefined> => {
    const resource = resources.find((other) => other.token === `swarm:index:${token}`);
    const inputs = { name: 'dev', clusterId: 'ours', managers, connection: {} };
    return (await resource?.read({ id: 'an id', inputs, outputs }, context))?.outputs;
  };

  beforeEach(() => {
    context.said.length = 0;
    ({ resources } = provider('0.0.0', () => Promise.resolve(importSource), new Run(swarm.access, noState)));
  });

  it('shows the stacks in their last known state and as unchecked, and says why', async () => {
    const outputs = { name: 'web', nameKey: 'key', services: {}, deployed: {} };
    expect(await read('Stack', outputs)).toEqual({ ...outputs, isUnchecked: true });
    expect(context.said.join('\n')).toMatch(/node3: nothing answers\n {2}fix: .*\n {2}showing the last known state/);
  });

  it('shows the nodes as disconnected, so that the update after it waits for them', async () => {
    expect(await read('Node', { nodeId: 'n1', state: 'ready', role: 'worker' })).toMatchObject({
      ...{ nodeId: 'n1', role: 'worker' },
      state: 'disconnected',
    });
  });

  it('reports the reason once', async () => {
    await read('Node', { nodeId: 'n1' });
    await read('Node', { nodeId: 'n2' });
    expect(context.said).toEqual([expect.stringContaining('node3: nothing answers'), 'showing the last known state']);
  });

  it('assumes that the managers of a swarm with autolock are locked, as they will be when they start', async () => {
    expect(await read('Cluster', { clusterId: 'ours', spec: { autolock: false } })).not.toHaveProperty('locked');
    const { locked } = (await read('Cluster', { clusterId: 'ours', spec: { autolock: true } })) ?? {};
    expect(locked).toEqual(['node1', 'node2', 'node3']);
  });

  it('fails for what is being imported, of which nothing is known', async () => {
    await expect(read('Stack', {})).rejects.toThrow(/node3: nothing answers\n\s+fix: start the managers/);
  });
});

describe('a refresh of a swarm whose machines are off', () => {
  const context = contextOf('dev');
  const swarm = new FakeSwarm({ node1: 'unreachable', node2: 'unreachable' });
  const { resources } = provider('0.0.0', () => Promise.resolve(importSource), new Run(swarm.access, noState));
  const managers = swarm.managers as unknown as PropertyMap[];
  const machines = managers.map((manager) => ({ ...manager, role: 'manager' }));
  const inputsOf = (token: string): PropertyMap =>
    token === 'Preflight' ? { machines } : { name: 'node1', clusterId: 'ours', managers, connection: {} };
  const find = (token: string) => resources.find((other) => other.token === `swarm:index:${token}`);
  const read = async (token: string, outputs: PropertyMap = { state: 'ready' }): Promise<PropertyMap | undefined> =>
    (await find(token)?.read({ id: 'an id', inputs: inputsOf(token), outputs }, context))?.outputs;

  it('prints nothing; the update after it reports them once, before anything else', async () => {
    swarm.isOff = true;
    expect(await read('Node')).toMatchObject({ state: 'disconnected' });
    expect(await read('Engine')).toMatchObject({ answers: false });
    await read('Stack');
    const outputs = await read('Preflight', { found: {}, settings: {} });
    expect(outputs).toMatchObject({ areOff: true });
    expect(context.said).toEqual([]);
    await expect(
      find('Preflight')?.update(
        { id: 'preflight', inputs: { machines }, outputs: outputs ?? {} },
        { machines },
        context,
      ),
    ).rejects.toThrow(
      'node1, node2: connecting over SSH failed: none of the managers answers\n  fix: switch the machines on',
    );
  });

  it('has the stacks checked by the update that finds the machines at new addresses', async () => {
    swarm.isOff = true;
    const stored = { clusterId: 'ours', name: 'node1', data: '[]', format: 9, deployed: { web: {} } };
    const inputs = { ...inputsOf('Stack'), model: { services: {} } };
    const changes = (outputs: PropertyMap = {}): string[] =>
      Object.keys(find('Stack')?.diff({ id: 'web', inputs, outputs }, inputs, context).changes ?? {});
    expect([changes(stored), changes(await read('Stack', stored))]).toEqual([[], ['isUnchecked']]);
  });
});

describe('a removal from a swarm of which no manager answers', () => {
  const context = contextOf('dev');
  const swarm = new FakeSwarm({ node1: 'unreachable' });
  const { resources } = provider('0.0.0', () => Promise.resolve(importSource), new Run(swarm.access, noState));
  const stack = resources.find(({ token }) => token === 'swarm:index:Stack');
  const managers = swarm.managers as unknown as PropertyMap[];
  const inputs = { name: 'web', clusterId: 'ours', managers, limits: { quorumSeconds: 0 } };
  const remove = async (): Promise<void> => stack?.delete({ id: 'web', inputs, outputs: {} }, context);
  afterEach(() => {
    delete process.env.SWARM_MACHINES_GO;
  });

  it('fails, unless the machines are deleted too', async () => {
    await expect(remove()).rejects.toThrow('node1: nothing answers');
    process.env.SWARM_MACHINES_GO = 'another';
    await expect(remove()).rejects.toThrow('node1: nothing answers');
    process.env.SWARM_MACHINES_GO = 'dev';
    await remove();
    expect(context.said.join('\n')).toContain('skipped: its machines are being deleted too');
  });

  it.each<[string, { delete: (...args: never[]) => Promise<void> }]>([
    ['Node', NodeResource.prototype],
    ['Cluster', ClusterResource.prototype],
    ['PortFilter', PortFilterResource.prototype],
    ['Scheduler', SchedulerResource.prototype],
  ])('of a %s is not tried if the machines are deleted', async (type, prototype) => {
    const own = contextOf('dev');
    const resource = resources.find(({ token }) => token === `swarm:index:${type}`);
    const removal = jest.spyOn(prototype, 'delete');
    process.env.SWARM_MACHINES_GO = 'dev';
    await resource?.delete({ id: 'node1', inputs: { ...inputs, connection: { host: 'node1' } }, outputs: {} }, own);
    expect([resource?.token, removal.mock.calls.length, own.said]).toEqual([`swarm:index:${type}`, 0, []]);
  });

  it.each([
    [3, true],
    [2, true],
    [1, false],
  ])('with %i of three managers off, is skipped without waiting for a quorum: %s', async (off, isSkipped) => {
    const simulation = new Simulation();
    const machines = simulation.addMachines(3);
    for (const machine of machines.slice(0, off)) machine.setPower('off');
    const access = new MemoryAccess(simulation);
    const own = contextOf('dev');
    const all = machines.map(({ name, address }) => ({
      name,
      address,
      connection: { host: address, privateKey: 'k' },
    }));
    const resource = provider('0.0.0', () => Promise.resolve(importSource), new Run(access, noState)).resources.find(
      ({ token }) => token === stack?.token,
    );
    process.env.SWARM_MACHINES_GO = 'dev';
    await resource?.delete({ id: 'web', inputs: { ...inputs, managers: all }, outputs: {} }, own);
    expect(own.said.includes('the managers are off, so stacks and nodes are deleted with their machines')).toBe(
      isSkipped,
    );
  });
});
