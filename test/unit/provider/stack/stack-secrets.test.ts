/** What is secret in a stack shows neither in plain state nor in what is said, wherever in the compose file it stands. */
import * as fc from 'fast-check';
import { childPath, type PropertyMap, type PropertyPath, type Value } from '../../../../core/state/values';
import { type Existing } from '../../../../provider/protocol/resource';
import { type StackInputs, type StackOutputs } from '../../../../provider/resources/stack/state/properties';
import { StackResource } from '../../../../provider/resources/stack/resource';
import { type Importer } from '../../../../provider/run/importer';
import { Run } from '../../../../provider/run/run';
import { connection } from '../../../support/provider/swarm-inputs';

const resource = new StackResource(new Run(), undefined as unknown as Importer);

/** Places for a text, in a service and beside it. */
const INSIDE = [
  'environment: {A: "x${X}", B: b}',
  'environment: ["${X}=1", B=b]',
  'environment: [X, B=b]',
  'environment: {X: "", B: b}',
  'env_file: web.env',
  'labels: {a: "${X}"}',
  'command: run --token=${X} --fast',
  'entrypoint: [run, "${X}"]',
  'hostname: "${X}"',
  'user: "${NONE:-${X}}"',
  'deploy: {labels: ["a=${X}"]}',
  'deploy: {placement: {constraints: ["node.labels.a == ${X}"]}}',
  'deploy: {placement: {preferences: [{spread: "node.labels.${X}"}]}}',
  'volumes: ["/${X}:/data", "/cache"]',
  'tmpfs: "/${X}"',
  'networks: {front: {aliases: ["${X}", b]}}',
  'healthcheck: {test: "curl ${X}"}',
  'logging: {driver: syslog, options: {a: "${X}"}}',
  'extra_hosts: {"${X}": 10.0.0.1, b: "${X}"}',
  'sysctls: {a: "${X}"}',
  'stop_signal: "${X}"',
];
const BESIDE = [
  'networks: {front: {name: "${X}"}}',
  'networks: {front: {labels: ["${X}"]}}',
  'volumes: {data: {driver_opts: {device: "${X}"}}}',
  'configs: {site: {content: "${X}"}}',
  'configs: {site: {name: "${X}"}}',
];

function composeOf(inside: readonly string[], beside: readonly string[], image: string): string {
  const byKey = new Map(inside.map((line) => [line.split(':')[0], line]));
  const sections = new Map([
    ['networks', 'networks: {front: {}}'],
    ...beside.map((line) => [line.split(':')[0], line] as const),
  ]);
  return [
    'services:',
    '  web:',
    `    image: ${image}`,
    ...[...byKey.values()].map((line) => `    ${line}`),
    ...sections.values(),
  ].join('\n');
}

/** A word that stands for a secret: nothing else is like it. */
const word = fc.stringMatching(/^s[a-z]{9}[0-9]{4}$/);
const file = fc.record({
  inside: fc.subarray(INSIDE, { minLength: 1, maxLength: 4 }),
  beside: fc.subarray(BESIDE, { maxLength: 2 }),
  image: fc.constantFrom('web:1', 'web:2', 'web:${X}'),
});
type File = typeof file extends fc.Arbitrary<infer Type> ? Type : never;

/** Everything but what is at these paths. */
function plain(value: Value | undefined, secretPaths: ReadonlySet<PropertyPath>, path = ''): unknown {
  if (secretPaths.has(path)) return '[secret]';
  if (Array.isArray(value)) return value.map((item, index) => plain(item, secretPaths, childPath(path, index)));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, plain(item, secretPaths, childPath(path, key))]),
  );
}

interface Checked {
  inputs: StackInputs;
  secretPaths: ReadonlySet<PropertyPath>;
}

function check({ inside, beside, image }: File, secret: string): Checked | undefined {
  const inputs = {
    ...{ clusterId: 'c', name: 'home', file: 'compose.yaml', compose: composeOf(inside, beside, image) },
    envFiles: { 'web.env': `WORD=${secret}\nX` },
    ...{ variables: { X: secret }, managers: [{ name: 'n', address: '10.0.0.1', connection: connection('n') }] },
  } as unknown as StackInputs;
  const paths = new Set(['variables.X', 'envFiles']);
  const { failures, derived, derivedSecretPaths = [] } = resource.check(inputs, { urn: 'u', secretPaths: paths });
  if (failures.length > 0) return undefined;
  return { inputs: { ...inputs, ...derived }, secretPaths: new Set([...paths, ...derivedSecretPaths]) };
}

describe('a secret variable of a stack', () => {
  it('shows in no plain input or output', async () => {
    await fc.assert(
      fc.property(file, word, (written, secret) => {
        const checked = check(written, secret);
        fc.pre(checked !== undefined);
        const { inputs, secretPaths } = checked;
        const state = resource.stateEncoding.encode(inputs as unknown as PropertyMap, secretPaths);
        expect(JSON.stringify(plain(state, secretPaths))).not.toContain(secret);
        const outputs = resource.preview(inputs) as PropertyMap;
        const secretOutputs = resource.secretOutputs(secretPaths, outputs);
        expect(JSON.stringify(plain(outputs, secretOutputs))).not.toContain(secret);
        // What swarm shows of a service has anything of its declaration in it, somewhere.
        const { services } = inputs.model as unknown as { services: Value };
        const seen = resource.stateEncoding.encode({ deployed: services, observed: services }, secretOutputs);
        expect(JSON.stringify(plain(seen, secretOutputs))).not.toContain(secret);
      }),
      { numRuns: 300 },
    );
  });

  it('shows in no description of a change', async () => {
    await fc.assert(
      fc.property(file, file, word, word, (before, after, old, next) => {
        const [was, is] = [check(before, old), check(after, next)];
        fc.pre(was !== undefined && is !== undefined);
        const [from, to] = [was, is] as [Checked, Checked];
        const services = (from.inputs.model?.services ?? {}) as unknown as StackOutputs['deployed'];
        const outputs = { deployed: services, observed: {}, data: '[]' } as StackOutputs;
        const existing: Existing<StackInputs, StackOutputs> = { id: 'home', inputs: from.inputs, outputs };
        const paths = new Set([...from.secretPaths, ...to.secretPaths]);
        const lines = resource.describe(to.inputs, existing, paths).join('\n');
        expect(lines).not.toContain(old);
        expect(lines).not.toContain(next);
      }),
      { numRuns: 300 },
    );
  });

  it('makes all observed values secret after a failed deployment, as they may come from other inputs', () => {
    const outputs = { deployed: {}, observed: {} };
    expect([...resource.secretOutputs(new Set(), outputs)]).toEqual(['nameKey', 'data', 'deployed', 'observed']);
    const ended = { deployed: { web: {} }, observed: {} };
    expect([...resource.secretOutputs(new Set(['model.services.web.user']), ended as never)]).toEqual([
      ...['nameKey', 'data', 'deployed.web', 'observed.web'],
    ]);
    expect([...resource.secretOutputs(new Set(['model.services["2048"].user']), ended as never)]).toEqual([
      ...['nameKey', 'data', 'deployed["2048"]', 'observed["2048"]'],
    ]);
  });
});
