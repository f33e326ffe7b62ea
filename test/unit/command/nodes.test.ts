/** On which nodes `run` runs a command, and how it shows what they say. */
import { Command } from 'commander';
import { nodesOption, selectNodes } from '../../../command/nodes/run-on';
import { nodesAmong, ofOneSwarm } from '../../../command/stored';
import { prefixLines } from '../../../command/terminal/node-lines';
import { resourcesIn } from '../../../core/state/exported';

const secret = (value: unknown) => ({
  '4dabf18193072939515e22adb298388d': '1b47061264138c4ac30d75fd1eb44270',
  plaintext: JSON.stringify(value),
});
const node = (name: string, role: string, more = {}) => ({
  urn: '',
  type: 'swarm:index:Node',
  inputs: { name, role, connection: { host: name, privateKey: secret('the key'), proxy: secret({ host: 'door' }) } },
  ...more,
});
const exported = {
  deployment: {
    resources: [
      { urn: '', type: 'pulumi:pulumi:Stack' },
      node('node10', 'worker'),
      node('node2', 'worker'),
      node('node2', 'worker', { delete: true }),
      node('node1', 'manager'),
    ],
  },
};

describe('the nodes of an environment', () => {
  const targets = nodesAmong(resourcesIn(exported));
  const namesOf = (words: string): string[] => selectNodes(targets, words).map(({ name }) => name);

  it('are read from its state, with how to reach them', () => {
    expect(targets.map(({ name }) => name)).toEqual(['node1', 'node2', 'node10']);
    expect(targets[0]).toMatchObject({
      role: 'manager',
      connection: { host: 'node1', privateKey: 'the key', proxy: { host: 'door' } },
    });
    expect(nodesAmong(resourcesIn({}))).toEqual([]);
  });

  it('have the login that they share, where they have none of their own', () => {
    const own = node('node1', 'manager');
    const without = {
      urn: '',
      type: 'swarm:index:Node',
      provider: 'urn::id',
      inputs: { name: 'node2', role: 'worker', connection: { host: 'node2' } },
    };
    const login = { privateKey: secret('the shared key') };
    const provider = { type: 'pulumi:providers:swarm', urn: 'urn', id: 'id', inputs: { login } };
    const other = { ...provider, id: 'other', inputs: { login: { privateKey: 'of another environment' } } };
    const connections = nodesAmong(resourcesIn({ deployment: { resources: [provider, other, own, without] } }));
    expect(connections.map(({ connection }) => connection.privateKey)).toEqual(['the key', 'the shared key']);
  });

  it('are only those of the swarm with its name if the program has several', () => {
    const swarm = (name: string) => [
      { urn: `urn:pulumi:home::swarm::swarm:index:Cluster::${name}`, type: 'swarm:index:Cluster', provider: name },
      { ...node(`of-${name}`, 'manager'), urn: '', type: 'swarm:index:Node', provider: name },
    ];
    const both = [...swarm('home'), ...swarm('work')];
    expect(nodesAmong(ofOneSwarm(both, 'home') ?? []).map(({ name }) => name)).toEqual(['of-home']);
    expect(ofOneSwarm(both, 'other')).toBeUndefined();
    expect(ofOneSwarm(swarm('work'), 'home')).toEqual(swarm('work'));
  });

  it('are reached as their connections say in the short form of the state', () => {
    const key = 'A'.repeat(43);
    const inputs = { name: 'node1', role: 'worker', connection: `odroid@192.0.2.1:2222 ${key}` };
    const state = { deployment: { resources: [{ urn: '', type: 'swarm:index:Node', inputs }] } };
    const [found] = nodesAmong(resourcesIn(state));
    const hostKey = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${key}`;
    expect(found?.connection).toEqual({ host: '192.0.2.1', port: 2222, user: 'odroid', hostKey });
  });

  it('are chosen by names and roles', () => {
    expect(namesOf('')).toEqual(['node1', 'node2', 'node10']);
    expect(namesOf('worker')).toEqual(['node2', 'node10']);
    expect(namesOf('node10, manager')).toEqual(['node1', 'node10']);
    expect(() => namesOf('node1 node3')).toThrow(/no node 'node3'\n\s+fix: .*: node1, node2, node10/);
  });

  it('have their names before each line', () => {
    expect(prefixLines('node1', 6, 'one\n\ntwo\n')).toBe('node1   one\nnode1\nnode1   two');
  });
});

it('a repeated --nodes adds to the nodes', () => {
  const command = new Command()
    .addOption(nodesOption())
    .parse(['--nodes', 'node1', '--nodes', 'worker'], { from: 'user' });
  expect(command.opts()).toEqual({ nodes: 'node1 worker' });
});
