import { type AnyResource, type OperationContext } from '../../../provider/protocol/resource';
import { SIGNATURE_KEY, UNKNOWN, type PropertyMap } from '../../../provider/protocol/values';
import { withSharedManagers } from '../../../provider/shared/shared-managers';
import { StoredManagers, type StoredResource } from '../../../provider/shared/stored-managers';

const urn = 'urn:pulumi:home::swarm::swarm:index:Node::n9';
const context = { urn } as OperationContext;
const SECRET = { [SIGNATURE_KEY]: 'secret', ciphertext: 'v1:…' };

const machine = (name: string, more = {}) => ({ name, address: `at ${name}`, connection: { host: name, ...more } });
const cluster = (managers: PropertyMap | PropertyMap[]) => ({
  type: 'swarm:index:Cluster',
  inputs: { managers },
  outputs: { clusterId: 'ours' },
});
const node = (name: string, role: string, clusterId = 'ours') => ({
  type: 'swarm:index:Node',
  inputs: machine(name),
  outputs: { clusterId, role },
});
const stored = (...resources: StoredResource[]) => new StoredManagers(() => Promise.resolve(resources));

describe('the managers in a state', () => {
  it('are those of the Cluster, then the nodes of that swarm that still are managers', async () => {
    const declared = [machine('n1', { port: 2222 }), machine('n4')];
    const nodes = [node('n1', 'manager'), node('n2', 'manager'), node('n3', 'worker'), node('m1', 'manager', 'other')];
    expect(await stored(...nodes, cluster(declared)).of('ours', urn)).toEqual([...declared, machine('n2')]);
  });

  it('have nothing that is encrypted', async () => {
    const managers = [
      machine('n1', { privateKey: SECRET, proxy: { privateKey: SECRET } }),
      machine('n2', { host: SECRET }),
    ];
    expect(await stored(cluster(managers), cluster(SECRET)).of('ours', urn)).toEqual([machine('n1')]);
  });

  it('are read once for all nodes', async () => {
    const read = jest.fn(() => Promise.resolve([node('n1', 'manager')]));
    const managers = new StoredManagers(read);
    await Promise.all([managers.of('ours', urn), managers.of('ours', urn)]);
    expect(read.mock.calls).toEqual([['home', expect.any(AbortSignal)]]);
  });

  it('are read again if a checkpoint came in between', async () => {
    const read = jest.fn(() => Promise.resolve([node('n1', 'manager')])).mockRejectedValueOnce(new Error('EOF'));
    expect(await new StoredManagers(read).of('ours', urn)).toEqual([machine('n1')]);
  });

  it.each([
    ['it has no swarm ours', stored(node('m1', 'manager', 'other'))],
    ['no backend', new StoredManagers(() => Promise.reject(new Error('no backend')))],
  ])('are never taken for none if the state is not the right one: %s', async (cause, managers) => {
    await expect(managers.of('ours', urn)).rejects.toThrow(
      new RegExp(`n9: reading the managers from the state failed: ${cause}\\s+fix: .*export --stack home`),
    );
  });
});

describe('a node with shared managers', () => {
  const proxy = { host: 'jump', privateKey: 'key' };
  const inputs = { ...machine('n9', { proxy }), clusterId: 'ours' };
  const echo = {
    read: (old: { inputs: PropertyMap }) => Promise.resolve({ ...old, outputs: old.inputs }),
  } as unknown as AnyResource;
  const read = (given: PropertyMap, ...state: StoredResource[]) =>
    withSharedManagers(echo, stored(...state)).read({ id: 'id', inputs: given, outputs: {} }, context);

  it('reaches them through its own jump host, and doesn’t store them in a refresh', async () => {
    const found = await read(inputs, cluster([machine('n1')]));
    expect(found?.outputs.managers).toEqual([machine('n1', { proxy })]);
    expect(found?.inputs).toEqual(inputs);
  });

  it('asks its own machine if the state has no manager left', async () => {
    expect((await read(inputs, node('n9', 'worker')))?.outputs.managers).toEqual([machine('n9', { proxy })]);
  });

  it('stores neither their text, nor an unknown value in its place', () => {
    const resource = withSharedManagers(echo, stored());
    const given: PropertyMap[] = [{ managers: '[]' }, { managers: UNKNOWN }, { managers: [] }];
    expect(given.map((one) => resource.unstored?.(one))).toEqual([['managers'], ['managers'], []]);
  });

  it('keeps a list of its own', async () => {
    const own = { ...inputs, managers: [machine('n1')] };
    expect(await read(own)).toEqual({ id: 'id', inputs: own, outputs: own });
  });

  it.each(['n1, n2', '{}'])('refuses the text %s', async (managers) => {
    await expect(read({ ...inputs, managers })).rejects.toThrow('managers: expected a list of managers');
  });
});
