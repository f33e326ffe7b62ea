/** What the provider `swarm` says of changes: real process, real protocol, no machine within reach. */
import { UNKNOWN, type PropertyMap } from '../../../core/state/values';
import { Plugin } from '../../support/plugin';
import { connection, manager, node } from '../../support/provider/swarm-inputs';
import { until } from '../../unit/ssh/server';

describe('the diff of the provider swarm', () => {
  let plugin: Plugin;
  beforeAll(async () => {
    plugin = await Plugin.start('provider/pulumi-resource-swarm');
  });
  afterAll(() => plugin.stop());

  it('refuses another advertise address for a running manager, with the steps that work', async () => {
    const outputs = { ...node, nodeId: 'id', state: 'ready' };
    const diff = plugin.diff('swarm:index:Node', { inputs: node, outputs }, { ...node, address: '10.0.0.9' });
    await expect(diff).rejects.toThrow(
      /^node1: changing its advertise address failed: .*10\.0\.0\.1.*10\.0\.0\.9\n\s+fix: replace the node/,
    );
  });

  it('accepts another address for a new machine if the environment creates the machines', async () => {
    const outputs = { ...node, nodeId: 'id', state: 'ready' };
    const news = { ...node, isMade: true, address: '10.0.0.9' };
    const { changes } = await plugin.diff('swarm:index:Node', { inputs: node, outputs }, news);
    expect(changes.address).toBe('UPDATE_REPLACE');
  });

  describe('names these changes:', () => {
    const outputs = {
      ...{ clusterId: 'cluster', name: 'node1', address: '10.0.0.1', role: 'manager', labels: { zone: 'a' } },
      ...{ availability: 'active', nodeId: 'id', state: 'ready', hostname: 'node1', engineVersion: '26' },
    };

    it('nothing, when nothing does', async () => {
      const { changes } = await plugin.diff('swarm:index:Node', { inputs: node, outputs }, node);
      expect(changes).toEqual({});
    });

    it('nothing, when only the list of managers has grown', async () => {
      const news = { ...node, managers: [manager(1), manager(2), manager(3)] };
      expect((await plugin.diff('swarm:index:Node', { inputs: node, outputs }, news)).changes).toEqual({});
    });

    it('a label, by its key', async () => {
      const news = { ...node, labels: { zone: 'b', rack: '1' } };
      const { changes } = await plugin.diff('swarm:index:Node', { inputs: node, outputs }, news);
      expect(changes).toEqual({ 'labels.zone': 'UPDATE', 'labels.rack': 'ADD' });
    });

    it('a node that was drained by hand', async () => {
      const drained = { ...outputs, availability: 'drain' };
      const { changes } = await plugin.diff('swarm:index:Node', { inputs: node, outputs: drained }, node);
      expect(changes).toEqual({ availability: 'UPDATE' });
    });

    it('an advertise address, which replaces the node', async () => {
      const worker = { inputs: { ...node, role: 'worker' }, outputs: { ...outputs, role: 'worker' } };
      const news = { ...worker.inputs, address: '10.0.0.9' };
      expect((await plugin.diff('swarm:index:Node', worker, news)).changes).toEqual({ address: 'UPDATE_REPLACE' });
    });

    it('another host key, as the machine may have been reinstalled', async () => {
      const news = { ...node, connection: { ...connection('node1'), hostKey: 'ssh-ed25519 AAAAother' } };
      const { changes } = await plugin.diff('swarm:index:Node', { inputs: node, outputs }, news);
      expect(changes).toEqual({ 'connection.hostKey': 'UPDATE' });
    });

    it('a node that is Down', async () => {
      const down = { ...outputs, state: 'down' };
      expect((await plugin.diff('swarm:index:Node', { inputs: node, outputs: down }, node)).changes).toEqual({
        state: 'UPDATE',
      });
    });

    describe('of an engine,', () => {
      const engine: PropertyMap = { name: 'node1', connection: connection('node1'), daemon: { debug: true } };
      const found: PropertyMap = {
        ...{ name: 'node1', packages: ['docker.io', 'docker-cli'], installedVersion: '26.1.5+dfsg1-9' },
        ...{ daemon: { debug: true }, daemonFile: { debug: true }, answers: true },
      };
      const changes = async (outputs: PropertyMap, news: PropertyMap) =>
        (await plugin.diff('swarm:index:Engine', { inputs: engine, outputs: { ...found, ...outputs } }, news)).changes;

      it('daemon.json, when somebody has edited it', async () => {
        expect(await changes({ daemonFile: {} }, engine)).toEqual({ 'daemonFile["debug"]': 'UPDATE' });
      });

      it('the version, when somebody has installed another', async () => {
        const pinned = { ...engine, version: '26.1.5' };
        expect(await changes({ version: '26.1.5' }, pinned)).toEqual({});
        const upgraded = { version: '26.1.5', installedVersion: '28.5.2+dfsg4-5' };
        expect(await changes(upgraded, pinned)).toEqual({ version: 'UPDATE' });
      });

      it('that its machine did not answer', async () => {
        expect(await changes({ answers: false }, engine)).toEqual({ answers: 'UPDATE' });
      });

      it('another host key, which means a new system on the machine', async () => {
        const news = { ...engine, connection: { ...(engine.connection as PropertyMap), hostKey: 'ssh-ed25519 BBBB' } };
        expect(await changes({}, news)).toEqual({ 'connection.hostKey': 'UPDATE' });
      });

      it('the version, with one warning if the pinned or installed one has known faults', async () => {
        await changes({ installedVersion: '5:28.2.2-1~debian.12~bookworm' }, engine);
        await plugin.check('swarm:index:Engine', { ...engine, version: '28.2.2' });
        const warnings = () => plugin.lines.filter(({ message }) => message.startsWith('Docker 28.2 has known faults'));
        await until(() => warnings().length > 0);
        expect(warnings()).toHaveLength(1);
      });

      it('the version, with a warning for a faulty installed one that matches the pin, but not for one that is replaced', async () => {
        await plugin.check('swarm:index:Preflight', {
          machines: [1, 2].map((number) => ({ ...manager(number), role: 'worker' })),
        });
        await changes({ installedVersion: '29.1.3' }, { ...engine, version: '29.5' });
        await changes({ installedVersion: '29.2.0' }, { ...engine, version: '29.2' });
        const warnings = () => plugin.lines.filter(({ message }) => message.startsWith('Docker 29.'));
        await until(() => warnings().length > 0);
        expect(warnings().map(({ message }) => message.split(':')[0])).toEqual(['Docker 29.2 has known faults']);
      });

      it('nothing, when only a time limit changes', async () => {
        expect(await changes({}, { ...engine, limits: { drainSeconds: 600 } })).toEqual({});
      });
    });
  });

  describe('names these changes of the preflight’s machines:', () => {
    const machine = (number: number, more: PropertyMap = {}): PropertyMap => ({
      ...manager(number),
      role: 'worker',
      ...more,
    });
    const foundAs = ({ name, address, role, connection }: PropertyMap): [string, PropertyMap] => [
      name as string,
      { address, role, hostKey: (connection as PropertyMap).hostKey, kernelVersion: '6.1.0' },
    ];
    const two = [machine(1), machine(2)];
    const old = {
      inputs: { machines: two },
      outputs: {
        found: Object.fromEntries(two.map(foundAs)),
        settings: { dataPathPort: 4789, encryptedNetworks: false },
      },
    };
    const changesTo = async (machines: PropertyMap[], more: PropertyMap = {}) =>
      (await plugin.diff('swarm:index:Preflight', old, { machines, ...more })).changes;

    it('nothing, when nothing about them has changed, or they are listed in another order', async () => {
      expect(await changesTo([machine(1), machine(2)])).toEqual({});
      expect(await changesTo([machine(2), machine(1)])).toEqual({});
    });

    it('one that is new, and one that is gone', async () => {
      expect(await changesTo([machine(1), machine(2), machine(3)])).toEqual({ 'machines[2]': 'ADD' });
      expect(await changesTo([machine(2)])).toEqual({ 'machines[0]': 'DELETE' });
      expect(await changesTo([machine(1), machine(3)])).toEqual({ 'machines[1]': 'UPDATE' });
    });

    it('another host key, which means a new system on the machine, but not an unknown one', async () => {
      const { connection } = machine(2);
      const other = { connection: { ...(connection as PropertyMap), hostKey: 'ssh-ed25519 BBBB' } };
      expect(await changesTo([machine(1), machine(2, other)])).toEqual({ 'machines[1].connection.hostKey': 'UPDATE' });
      const unknown: PropertyMap = { connection: { ...(connection as PropertyMap), hostKey: UNKNOWN } };
      expect(await changesTo([machine(1), machine(2, unknown)])).toEqual({});
    });

    it('another address, and a promotion from worker to manager', async () => {
      const changed = [machine(1, { address: '10.0.0.9' }), machine(2, { role: 'manager' })];
      expect(await changesTo(changed)).toEqual({ 'machines[0].address': 'UPDATE', 'machines[1].role': 'UPDATE' });
    });

    it('the requirements for the machines', async () => {
      expect(await changesTo(two, { encryptedNetworks: true })).toEqual({ encryptedNetworks: 'UPDATE' });
      expect(await changesTo(two, { dataPathPort: 4789 })).toEqual({});
    });
  });

  describe('for the cluster', () => {
    const cluster: PropertyMap = { name: 'dev', managers: [manager(1)] };
    const spec = {
      ...{ autolock: false, taskHistoryLimit: 5, heartbeatPeriodSeconds: 5 },
      ...{ certificateExpiryHours: 2160, snapshotInterval: 10000 },
    };
    const fixed = { defaultAddressPools: ['10.0.0.0/8'], subnetSize: 24, dataPathPort: 4789 };
    const old = { inputs: cluster, outputs: { name: 'dev', clusterId: 'cluster', spec, ...fixed } };
    const changesTo = async (news: PropertyMap, outputs: PropertyMap = {}) => {
      const found = { ...old, outputs: { ...old.outputs, ...outputs } };
      return (await plugin.diff('swarm:index:Cluster', found, { ...cluster, ...news })).changes;
    };

    it('names changed settings by their keys', async () => {
      expect(await changesTo({ spec: { taskHistoryLimit: 3 } })).toEqual({ 'spec.taskHistoryLimit': 'UPDATE' });
      expect(await changesTo({ rotateJoinTokens: '2026-11' })).toEqual({ rotateJoinTokens: 'ADD' });
    });

    it('names added and removed managers, but no changes of their connections', async () => {
      const news = { managers: [{ ...manager(1), connection: connection('elsewhere') }, manager(2), manager(3)] };
      expect(await changesTo(news)).toEqual({ 'managerAddresses.node2': 'ADD', 'managerAddresses.node3': 'ADD' });
      const { inputs } = await plugin.check('swarm:index:Cluster', { ...cluster, ...news });
      expect(inputs.value.managerAddresses).toEqual({ node1: '10.0.0.1', node2: '10.0.0.2', node3: '10.0.0.3' });
    });

    it('names managers that were found locked', async () => {
      expect(await changesTo({}, { locked: ['node1'] })).toEqual({ locked: 'DELETE' });
    });

    it('ignores an address pool that the swarm has already, and one that isn’t declared', async () => {
      const pools = ['10.30.0.0/16'];
      expect(await changesTo({ defaultAddressPools: pools }, { defaultAddressPools: pools })).toEqual({});
      expect(await changesTo({}, { defaultAddressPools: pools })).toEqual({});
    });

    it('refuses a change that rebuilds the swarm, or warns if that is allowed', async () => {
      const news = { defaultAddressPools: ['10.20.0.0/16'] };
      await expect(changesTo(news)).rejects.toThrow(
        /^dev: changing defaultAddressPools of the swarm failed: this replaces the swarm: all nodes leave .*\n\s+fix: .*`protect: false`/,
      );
      const allowed = { ...cluster, ...news, protect: false };
      const { changes, deleteBeforeReplace } = await plugin.diff('swarm:index:Cluster', old, allowed);
      expect(changes).toEqual({ defaultAddressPools: 'UPDATE_REPLACE' });
      expect(deleteBeforeReplace).toBe(true);
      const warning = 'changing defaultAddressPools replaces the swarm: all nodes leave and join again';
      await until(() => plugin.lines.some(({ message }) => message.startsWith(warning)));
    });

    it('shows the unlock key as secret, and unknown until there is one', async () => {
      const { value, secretPaths } = await plugin.create(
        'swarm:index:Cluster',
        { ...cluster, spec: { autolock: true } },
        { preview: true },
      );
      expect(value.unlockKey).toBe(UNKNOWN);
      expect([...secretPaths]).toContain('unlockKey');
      expect((await plugin.create('swarm:index:Cluster', cluster, { preview: true })).value).not.toHaveProperty(
        'unlockKey',
      );
    });
  });
});
