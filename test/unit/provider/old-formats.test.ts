import { SIGNATURE_KEY, type PropertyMap } from '../../../core/state/values';
import { withStoredManagers } from '../../../provider/old-formats/missing-managers';
import { StoredSwarms } from '../../../provider/old-formats/stored-swarms';
import { type AnyResource, type OperationContext } from '../../../provider/protocol/resource';
import { type ExportedResource } from '../../../provider/run/stored-state';

const urn = 'urn:pulumi:home::swarm::swarm:index:Node::n9';
const context = { urn } as OperationContext;
const SECRET = { [SIGNATURE_KEY]: 'secret', ciphertext: 'v1:…' };

const machine = (name: string, more = {}) => ({ name, address: `at ${name}`, connection: { host: name, ...more } });
const cluster = (managers: PropertyMap | PropertyMap[]) => ({
  urn: '',
  type: 'swarm:index:Cluster',
  inputs: { managers },
  outputs: { clusterId: 'ours' },
});
const node = (name: string, role: string, clusterId = 'ours') => ({
  urn: '',
  type: 'swarm:index:Node',
  inputs: machine(name),
  outputs: { clusterId, role },
});
const stored = (...resources: ExportedResource[]) => new StoredSwarms(() => Promise.resolve(resources));

describe('the managers in a state', () => {
  it('are those of the Cluster, then the nodes of that swarm that still are managers', async () => {
    const declared = [machine('n1', { port: 2222 }), machine('n4')];
    const nodes = [node('n1', 'manager'), node('n2', 'manager'), node('n3', 'worker'), node('m1', 'manager', 'other')];
    expect(await stored(...nodes, cluster(declared)).of('ours', urn)).toMatchObject({
      managers: [...declared, machine('n2')],
    });
  });

  it('contain no encrypted values', async () => {
    const managers = [
      machine('n1', { privateKey: SECRET, proxy: { privateKey: SECRET } }),
      machine('n2', { host: SECRET }),
    ];
    expect(await stored(cluster(managers), cluster(SECRET)).of('ours', urn)).toHaveProperty('managers', [
      machine('n1'),
    ]);
  });

  it('are read once for all nodes', async () => {
    const read = jest.fn(() => Promise.resolve([node('n1', 'manager')]));
    const managers = new StoredSwarms(read);
    await Promise.all([managers.of('ours', urn), managers.of('ours', urn)]);
    expect(read.mock.calls).toEqual([['organization/swarm/home', expect.any(AbortSignal)]]);
  });

  it('are read again if a checkpoint came in between', async () => {
    const read = jest.fn(() => Promise.resolve([node('n1', 'manager')])).mockRejectedValueOnce(new Error('EOF'));
    expect(await new StoredSwarms(read).of('ours', urn)).toHaveProperty('managers', [machine('n1')]);
  });

  it.each([
    ['the state has no swarm ours', stored(node('m1', 'manager', 'other'))],
    ['no backend', new StoredSwarms(() => Promise.reject(new Error('no backend')))],
  ])('are an error, never an empty list, if the state is the wrong one: %s', async (cause, managers) => {
    await expect(managers.of('ours', urn)).rejects.toThrow(
      new RegExp(
        `n9: reading the managers from the state failed: ${cause}\\s+fix: .*export --stack organization/swarm/home`,
      ),
    );
  });
});

describe('a node that has stored no managers', () => {
  const proxy = { host: 'jump', privateKey: 'key' };
  const inputs = { ...machine('n9', { proxy }), clusterId: 'ours' };
  const echo = {
    read: (old: { inputs: PropertyMap }) => Promise.resolve({ ...old, outputs: old.inputs }),
  } as unknown as AnyResource;
  const read = (given: PropertyMap, ...state: ExportedResource[]) =>
    withStoredManagers(echo, stored(...state)).read({ id: 'id', inputs: given, outputs: {} }, context);

  it('reaches them through its own jump host, and doesn’t store them in a refresh', async () => {
    const found = await read(inputs, cluster([machine('n1')]));
    expect(found?.outputs.managers).toEqual([machine('n1', { proxy })]);
    expect(found?.inputs).toEqual(inputs);
  });

  it('asks its own machine if the state has no manager left', async () => {
    expect((await read(inputs, node('n9', 'worker')))?.outputs.managers).toEqual([machine('n9', { proxy })]);
  });

  it('keeps its own list of managers if it has one', async () => {
    const own = { ...inputs, managers: [machine('n1')] };
    expect(await read(own)).toEqual({ id: 'id', inputs: own, outputs: own });
  });

  it('gets them for its deletion', async () => {
    const remove = jest.fn();
    const resource = withStoredManagers({ delete: remove } as unknown as AnyResource, stored(cluster([machine('n1')])));
    await resource.delete({ id: 'id', inputs, outputs: {} }, context);
    expect(remove.mock.calls).toMatchObject([[{ inputs: { managers: [machine('n1', { proxy })] } }, context]]);
  });
});
