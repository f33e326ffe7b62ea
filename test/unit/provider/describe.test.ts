/** What a preview says of nodes and engines, as it says it of stacks. */
import { UNKNOWN } from '../../../core/state/values';
import { describeEngine } from '../../../provider/resources/engine/describe';
import type { EngineInputs, EngineOutputs } from '../../../provider/resources/engine/properties';
import { describeNode } from '../../../provider/resources/node/describe';
import type { NodeInputs, NodeOutputs } from '../../../provider/resources/node/properties';

const connection = { host: 'node1', hostKey: 'ssh-ed25519 AAAA' };

afterEach(() => {
  delete process.env.SWARM_UNFINISHED;
});

describe('the preview text of a node', () => {
  const inputs: NodeInputs = {
    ...{ clusterId: 'c', name: 'node1', address: '10.0.0.1', role: 'manager', labels: { zone: 'a' } },
    ...{ connection, managers: [] },
  };
  const outputs: NodeOutputs = {
    ...{ clusterId: 'c', name: 'node1', address: '10.0.0.1', role: 'manager', labels: { zone: 'a' } },
    ...{ availability: 'active', nodeId: 'id', state: 'ready', hostname: 'node1', engineVersion: '26' },
  };
  const lines = (news: object, found: Partial<NodeOutputs> = {}): string[] =>
    describeNode({ ...inputs, ...news }, { id: 'id', inputs, outputs: { ...outputs, ...found } });

  it('names what the file changes, and is empty without a change', () => {
    expect(lines({})).toEqual([]);
    expect(lines({ role: 'worker', availability: 'drain', labels: { rack: '3' } })).toEqual([
      'role: manager => worker',
      'labels.rack: none => 3',
      'labels.zone: a => none',
      'availability: active => drain',
    ]);
    expect(lines({ labels: { zone: UNKNOWN } })).toEqual(['labels: [unknown]']);
  });

  it('names what was changed by hand', () => {
    expect(lines({}, { role: 'worker', labels: { rack: '3' }, availability: 'drain' })).toEqual([
      'role: worker => manager (was changed by hand)',
      'labels.rack: 3 => none (was added by hand)',
      'labels.zone: none => a (was removed by hand)',
      'availability: drain => active (was changed by hand)',
    ]);
    expect(lines({}, { state: 'down' })).toEqual(['it was down in the last run: checking whether it is back']);
  });

  it('doesn’t say "by hand" after a run that did not finish', () => {
    process.env.SWARM_UNFINISHED = '1';
    expect(lines({}, { availability: 'drain' })).toEqual([
      'availability: drain => active (was changed since the last finished run)',
    ]);
  });
});

describe('the preview text of an engine', () => {
  const inputs: EngineInputs = { name: 'node1', connection, managers: [{ name: 'node1', address: '', connection }] };
  const outputs = {
    ...{ name: 'node1', packages: ['docker.io'], installedVersion: '5:26.1.5-1~debian.12~bookworm', answers: true },
    ...{ daemonFile: {}, architecture: 'x86_64' },
  } as unknown as EngineOutputs;
  const lines = (news: Partial<EngineInputs>, found: Partial<EngineOutputs> = {}): string[] =>
    describeEngine({ ...inputs, ...news }, { id: 'node1', inputs, outputs: { ...outputs, ...found } });

  it('names the new version, and how it is installed', () => {
    expect(lines({})).toEqual([]);
    expect(lines({ version: '28.5.2' })).toEqual(['Docker 26.1.5 => 28.5.2, one drained node at a time']);
    expect(lines({ version: '28.5.2', managers: [] })).toEqual([
      'Docker 26.1.5 => 28.5.2, its containers stop during the update',
    ]);
    expect(lines({ version: '26.1' })).toEqual(['Docker 26.1.5 is held at this version']);
    expect(lines({ version: '28.5.2' }, { version: '28.5.2', held: true })).toEqual([
      'Docker 26.1.5 => 28.5.2 (was changed by hand), one drained node at a time',
    ]);
  });

  it('names the keys of daemon.json that change, never their values', () => {
    const daemon = { debug: true };
    expect(lines({ daemon })).toEqual(['daemon.json: debug changes']);
    expect(lines({ daemon }, { daemon, daemonFile: { debug: true, 'http-proxy': 'http://me:word@proxy' } })).toEqual([
      'daemon.json: http-proxy changed by hand, restored, one drained node at a time',
    ]);
  });

  it('says so if the machine did not answer', () => {
    expect(lines({}, { answers: false })).toEqual([
      'Docker did not answer in the last run: it is started if it is stopped',
    ]);
  });
});
