/** Which changes of compose files give a service another volume in place of the one with its data. */
import * as fc from 'fast-check';
import { serviceSpecs } from '../../../../../core/compose/swarm-spec';
import { mapValues } from '../../../../../core/records';
import { type VolumePolicies } from '../../../../../core/swarm/data/volumes/local';
import { outlineOf, runningOutlines, type StackOutlines } from '../../../../../core/swarm/data/volumes/outline';
import { findSwitches } from '../../../../../core/swarm/data/volumes/switches';
import { modelOf } from '../../compose/fixtures/read';

interface Traits {
  service?: string;
  image?: string;
  key?: string;
  target?: string;
  volume?: object;
  others?: object;
}

function file({
  service = 'db',
  image = 'mysql:8',
  key = 'data',
  target = '/data',
  volume = {},
  others,
}: Traits = {}): string {
  const services = { [service]: { image, volumes: [`${key}:${target}`] }, ...others };
  return JSON.stringify({ services, volumes: { [key]: volume } });
}

type Files = Record<string, string>;
const WEB = 'services: {web: {image: web}}';
const declared = (files: Files): StackOutlines => mapValues(files, (text, stack) => outlineOf(stack, modelOf(text)));
const running = (files: Files): StackOutlines =>
  runningOutlines(
    Object.entries(files).flatMap(([stack, text]) =>
      Object.values(serviceSpecs(modelOf(text), stack, { configs: {}, secrets: {} })),
    ),
  );

/** Also expects that a preview, which has the old files, finds the same as a run, which has the swarm. */
function switches(before: Files, after: Files, policies?: VolumePolicies): string[] {
  const [inPreview = [], inRun] = [declared, running].map((outlines) =>
    findSwitches(outlines(before), declared(after), policies).map(({ from, to }) => `${from.volume} ${to.volume}`),
  );
  expect(inRun).toEqual(inPreview);
  return inPreview;
}

const shop = { shop: file() };
const built = (stack: string): Traits => ({ image: `registry.lab/${stack}-db:1` });

it.each<[string, Files, Files, string]>([
  ['a renamed volume', shop, { shop: file({ key: 'rows' }) }, 'shop_rows'],
  ['a changed name', shop, { shop: file({ volume: { name: 'rows' } }) }, 'rows'],
  ['an external volume', shop, { shop: file({ volume: { external: true } }) }, 'data'],
  ['a renamed stack', shop, { store: file() }, 'store_data'],
  [
    'all renames and an upgrade',
    shop,
    { store: file({ service: 'sql', key: 'rows', image: 'mysql:9' }) },
    'store_rows',
  ],
  ['a move to another stack', { ...shop, app: WEB }, { shop: WEB, app: file() }, 'app_data'],
  ['a new volume one level down', shop, { shop: file({ key: 'rows', target: '/data/18' }) }, 'shop_rows'],
  ['a renamed stack with built images', { shop: file(built('shop')) }, { store: file(built('store')) }, 'store_data'],
  [
    'a renamed stack with another image for the same kind of data',
    { shop: file({ target: '/var/lib/mysql' }) },
    { store: file({ target: '/var/lib/mysql', image: 'mariadb' }) },
    'store_data',
  ],
])('finds %s', (_, before, after, volume) => {
  expect(switches(before, after)).toEqual([`shop_data ${volume}`]);
});

it.each<[string, Files, Files]>([
  ['a renamed service', shop, { shop: file({ service: 'sql' }) }],
  ['a second copy of a stack', shop, { ...shop, staging: file() }],
  [
    'a second copy beside a renamed stack that keeps its volume',
    shop,
    { store: file({ volume: { name: 'shop_data' } }), staging: file() },
  ],
  ['a removed stack and an unrelated one', shop, { files: file({ image: 'minio' }) }],
  ['another service in place of one', shop, { shop: file({ service: 'files', image: 'minio', key: 'files' }) }],
  ['another volume for another purpose', shop, { shop: file({ key: 'logs', target: '/logs' }) }],
  [
    'a share that has its own address',
    shop,
    { shop: file({ key: 'nfs', volume: { driver_opts: { device: ':/srv' } } }) },
  ],
  [
    'two applications with the same database image',
    { blog: file({ others: { app: { image: 'wordpress' } } }) },
    { wiki: file({ others: { app: { image: 'mediawiki' } } }) },
  ],
])('accepts %s', (_, before, after) => {
  expect(switches(before, after)).toEqual([]);
});

it.each(['shop_data', 'store_data', 'default'])('accepts a rename if %s is disposable', (key) => {
  expect(switches(shop, { store: file() }, { [key]: 'disposable' })).toEqual([]);
});

it('takes a stack or a volume that is unknown for unchanged', () => {
  const open = outlineOf('shop', modelOf(file({ key: 'rows' })), [['volumes', 'rows', 'name']]);
  for (const outline of [null, open]) {
    expect(findSwitches(declared(shop), { shop: outline, ...declared({ staging: file() }) })).toEqual([]);
  }
});

it('gives each of several like services its own volume back, and nothing is left after that', async () => {
  const word = fc.constantFrom('a', 'b');
  const names = fc.record({ stack: word, service: word, key: word });
  const property = fc.property(names, names, fc.integer({ min: 1, max: 3 }), (old, next, count) => {
    // With all names changed, nothing tells like services apart.
    fc.pre(count === 1 || old.service === next.service || old.key === next.key);
    const numbers = Array.from({ length: count }, (_, index) => index);
    const volumeOf = ({ stack, key }: typeof old, number: number): string => `${stack}_${key}${number}`;
    const files = ({ stack, service, key }: typeof old, isKept = false): Files => {
      const services = numbers.map(
        (number) => [service + String(number), { image: 'db', volumes: [`${key}${number}:/data`] }] as const,
      );
      const volumes = numbers.map(
        (number) => [key + String(number), isKept ? { name: volumeOf(old, number) } : {}] as const,
      );
      return {
        [stack]: JSON.stringify({ services: Object.fromEntries(services), volumes: Object.fromEntries(volumes) }),
      };
    };
    const changed = numbers.filter((number) => volumeOf(old, number) !== volumeOf(next, number));
    expect(switches(files(old), files(next)).sort()).toEqual(
      changed.map((number) => `${volumeOf(old, number)} ${volumeOf(next, number)}`),
    );
    expect(switches(files(old), files(next, true))).toEqual([]);
  });
  await fc.assert(property, { seed: 1 });
});

it('pairs the volumes of a renamed stack by image, as in the example of switches.ts', () => {
  const withCache = (database: string, data = {}): string =>
    JSON.stringify({
      services: {
        [database]: { image: 'mysql', volumes: ['data:/data'] },
        cache: { image: 'redis', volumes: ['cache:/data'] },
      },
      volumes: { data, cache: {} },
    });
  const before = { shop: withCache('db') };
  expect(switches(before, { store: withCache('mysql') })).toEqual(['shop_cache store_cache', 'shop_data store_data']);
  expect(switches(before, { store: withCache('mysql', { name: 'shop_data' }) })).toEqual(['shop_cache store_cache']);
});
