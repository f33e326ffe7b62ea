/** What is kept of an engine, and what becomes of it when its machine is down: in a refresh, and in the run after it. */
import { Agreements } from '../../../../core/agreements';
import { Access } from '../../../../operations/access/access';
import { writeOutputs } from '../../../../provider/protocol/properties';
import { type AnyResource } from '../../../../provider/protocol/resource';
import { decode } from '../../../../provider/protocol/values';
import { type EngineInputs, type EngineOutputs } from '../../../../provider/resources/engine/properties';
import { EngineResource } from '../../../../provider/resources/engine/resource';
import { Run } from '../../../../provider/run/run';

const inputs: EngineInputs = {
  name: 'node1',
  // Nothing listens there.
  connection: { host: '127.0.0.1', port: 1, dialErrorLimit: 1, hostKey: 'ssh-ed25519 AAAA', password: 'the password' },
  version: '26.1.5',
};
const outputs: EngineOutputs = {
  ...{ name: 'node1', packages: ['docker.io', 'docker-cli'], version: '26.1.5', installedVersion: '26.1.5+dfsg1-9' },
  ...{ apiVersion: '1.45', storageDriver: 'overlay2', architecture: 'x86_64', operatingSystem: 'Debian' },
  ...{ kernelVersion: '6.1.0', daemonFile: { debug: true }, answers: true },
};

describe('the engine of a machine that does not answer', () => {
  const access = new Access();
  const engine = new EngineResource(new Run(access));
  afterAll(() => access.close());
  afterEach(() => {
    warnings.length = 0;
  });
  const warnings: string[] = [];
  const context = {
    urn: 'urn',
    agreements: new Agreements('test'),
    signal: new AbortController().signal,
    status: () => undefined,
    info: () => undefined,
    warn: (line: string) => void warnings.push(line),
  };

  it('keeps its last known state in a refresh, with a warning and a change in the next preview', async () => {
    const found = await engine.read({ id: 'node1', inputs, outputs }, context);
    expect(found).toEqual({ id: 'node1', inputs, outputs: { ...outputs, answers: false } });
    expect(warnings).toEqual([expect.stringMatching(/^node1: connecting .* failed: .*127\.0\.0\.1:1/)]);
    const { changes } = engine.diff({ id: 'node1', inputs, outputs: found?.outputs ?? outputs }, inputs, context);
    expect(changes).toEqual({ answers: { kind: 'update', input: false } });
  });

  const silent = { id: 'node1', inputs, outputs: { ...outputs, answers: false } };

  it('blocks nothing if it needs no change, and is checked again in the next run', async () => {
    expect(await engine.update(silent, inputs, context)).toEqual(silent.outputs);
    expect(warnings).toEqual([expect.stringMatching(/^node1: connecting .* failed: .*\n {2}fix: .*\n {2}its engine /)]);
  });

  it('is an error where it has to be changed', async () => {
    await expect(engine.update(silent, { ...inputs, version: '28.5.2' }, context)).rejects.toThrow(
      /^node1: connecting .* failed/,
    );
  });
});

it('the daemon.json of a machine is encrypted in the state, as it may have the password of a proxy', () => {
  const daemonFile = { proxies: { 'http-proxy': 'http://me:word@proxy.lan:3128' } };
  const engine = new EngineResource(new Run()) as unknown as AnyResource;
  const written = writeOutputs(engine, { secretPaths: new Set() }, { name: 'node1', daemonFile });
  expect(decode(written).secretPaths).toEqual(new Set(['daemonFile']));
});
