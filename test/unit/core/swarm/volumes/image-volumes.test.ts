import * as fc from 'fast-check';
import type { ApiListedContainer, ServiceSpec } from '../../../../../core/docker/types';
import {
  keepImageVolumes,
  placeAt,
  unnamedPaths,
  useOf,
  type Workload,
} from '../../../../../core/swarm/data/image-volumes';
import { type Inventory, mountedData } from '../../../../../core/swarm/data/inventory';
import { isSamePlace, nameOfPlace, pathsToInspect, type PathState } from '../../../../../core/swarm/data/places';
import { planData } from '../../../../../core/swarm/data/plan';
import { fingerprintService } from '../../../../../core/swarm/releases/fingerprint';
import { keptMounts } from '../../../../../core/swarm/data/volumes/kept-mounts';
import { volumeMounts } from '../../../../../core/swarm/data/volumes/local';
import { withoutMarks } from '../../../../../core/swarm/data/volumes/marks';
import { volumeNamed } from '../../../../support/simulation/data/volumes';
import { POPULAR_IMAGES } from '../../../../support/stacks/popular-images';
import { aNode, aTask, using } from '../builders';

/** @param mounts such as `data:/data` */
function workload(Image: string, mounts: readonly string[] = [], more: object = {}, Name = 'app_x'): Workload {
  const { volumes = [], env = [] } = POPULAR_IMAGES.find(({ image }) => image === Image) ?? {};
  const Mounts = mounts
    .map((text) => text.split(':'))
    .map(([Source, Target = '']) => ({ Type: 'volume', Source, Target }));
  const spec: ServiceSpec = {
    Name,
    Labels: { 'com.docker.stack.namespace': 'app' },
    Mode: { Replicated: { Replicas: 1 } },
    UpdateConfig: { Order: 'start-first' },
    TaskTemplate: { ContainerSpec: { Image, Mounts, ...more } },
  };
  return { spec, image: { volumes, variables: env } };
}

const node = aNode({ name: 'a' });
const around = { nodes: [node], disks: new Map(), specs: [] };
const kept = (one: Workload, more: object = {}): Workload => ({
  ...one,
  spec: keepImageVolumes(one, undefined, { ...around, ...more }),
});
const placesOf = (one: Workload): string[] =>
  keptMounts(one.spec)
    .flatMap(({ Target }) => placeAt(one, Target) ?? [])
    .map(nameOfPlace);

it('keeps every VOLUME of popular images, but the system’s folders for temporary files, caches and logs', () => {
  const dropped = POPULAR_IMAGES.flatMap(({ image }) => unnamedPaths(kept(workload(image))));
  expect([...new Set(dropped)].sort()).toEqual([
    '/run',
    '/sys/fs/cgroup',
    '/tmp',
    '/var/cache/nginx',
    '/var/log/nginx',
  ]);
});

it.each(POPULAR_IMAGES)('$image with its usual mounts raises no question', ({ image, usualMounts }) => {
  const one = workload(
    image,
    usualMounts.map((path, index) => `v${index}:${path}`),
  );
  expect(unnamedPaths(kept(one)).filter((path) => useOf(one, path) !== 'disposable')).toEqual([]);
});

it('keeps both VOLUMEs of mongo in the volume above them', () => {
  expect(placesOf(kept(workload('mongo:8.0', ['data:/data'])))).toEqual(['data/configdb', 'data/db']);
});

it.each([
  ['has PGDATA in another mount', ['data:/pg'], { Env: ['PGDATA=/pg/data'] }],
  ['only makes dumps', [], { Args: ['sh', '-c', 'while pg_dump -U postgres; do sleep 1d; done'] }],
])('adds no volume to a PostgreSQL that %s', (_, mounts, more) => {
  expect(placesOf(kept(workload('postgres:17', mounts, more)))).toEqual([]);
});

it('uses a volume of its own on an engine without subpaths, and beside a twin', () => {
  const mounts = ['data:/var/lib/postgresql'];
  const old = { ...node, Description: { ...node.Description, Engine: { EngineVersion: '20.10.24' } } };
  for (const more of [{ nodes: [old] }, { specs: [workload('postgres:17', mounts, {}, 'app_y').spec] }])
    expect(placesOf(kept(workload('postgres:17', mounts), more))).toEqual(['app_folder-x-var-lib-postgresql-data']);
});

it('gives each replica the same volume of its own, however the service is scaled', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 0, max: 12 }), { minLength: 1 }), (counts) => {
      let before: ServiceSpec | undefined;
      for (const Replicas of counts) {
        const one = workload('redis:7');
        before = keepImageVolumes(
          { ...one, spec: { ...one.spec, Mode: { Replicated: { Replicas } } } },
          before,
          around,
        );
        const others = Array.from({ length: Replicas - 1 }, (_, index) => `app_folder-x-data.${index + 2}`);
        expect(volumeMounts(before).map(({ volume }) => volume)).toEqual(['app_folder-x-data', ...others]);
      }
    }),
    { seed: 80, numRuns: 100 },
  );
});

it('carries the files of the slots 1 and 3 to the replicas 1 and 2', () => {
  const one = workload('redis:7');
  const spec = { ...one.spec, Mode: { Replicated: { Replicas: 2 } } };
  const service = { ...using('app_x', []), Spec: spec };
  const unnamed = (slot: number): string => String(slot).repeat(64);
  const containers = [1, 3].map((slot) => ({
    Id: String(slot),
    State: 'running',
    Created: slot,
    Labels: { 'com.docker.swarm.service.name': 'app_x', 'com.docker.swarm.task.name': `app_x.${slot}.id` },
    Mounts: [{ Name: unnamed(slot), Destination: '/data' }],
  })) as unknown as ApiListedContainer[];
  const inventory: Inventory = {
    nodes: [node],
    services: [service],
    tasks: [aTask(service, { node: 'a' })],
    record: { stack: 'app', entries: [] },
    images: new Map([['redis:7', { volumes: ['/data'], variables: [] }]]),
    disks: new Map([
      [node.ID, { volumes: [1, 3].map((slot) => volumeNamed(unnamed(slot))), containers, paths: new Map() }],
    ]),
  };
  const [ending] = planData({ specs: [spec], touched: new Set(['app_x']) }, inventory).ending;
  expect(ending?.carries.map(({ source, place }) => [source, place.source])).toEqual([
    [unnamed(1), 'app_folder-x-data'],
    [unnamed(3), 'app_folder-x-data.2'],
  ]);
});

describe('any PostgreSQL with any mounts', () => {
  const paths = [
    '/var/lib',
    '/var/lib/postgresql',
    '/var/lib/postgresql/data',
    '/var/lib/postgresql/18/docker',
    '/dumps',
  ];
  const mounts = fc.uniqueArray(fc.tuple(fc.constantFrom('u', 'v', 'w'), fc.constantFrom(...paths)), {
    selector: ([, path]) => path,
    maxLength: 2,
  });
  const databases = fc.tuple(fc.constantFrom('postgres:17', 'postgres:18'), mounts).map(([image, pairs]) =>
    workload(
      image,
      pairs.map((pair) => pair.join(':')),
    ),
  );
  const rowsOf = (one: Workload) => mountedData(one).find(({ isOfImage }) => isOfImage);

  it('gets a lasting place for its rows, once, and still compares with its file', async () => {
    await fc.assert(
      fc.property(databases, (one) => {
        const { spec } = kept(one);
        expect(rowsOf(kept(one))).toBeDefined();
        expect(keepImageVolumes(one, spec, around)).toEqual(spec);
        expect(fingerprintService(withoutMarks(spec), {})).toEqual(fingerprintService(one.spec, {}));
      }),
      { seed: 80, numRuns: 200 },
    );
  });

  it('is refused any change after which its rows are elsewhere, and no release without a change', async () => {
    await fc.assert(
      fc.property(databases, databases, (first, next) => {
        const before = kept(first);
        const rows = rowsOf(before);
        if (!rows) throw new Error('no place');
        const disk = { volumes: [volumeNamed(rows.source)], containers: [], paths: new Map<string, PathState>() };
        const [, folder = ''] = pathsToInspect(rows, disk);
        disk.paths.get = (path) => ({ content: `${folder}/`.startsWith(`${path}/`) ? 'files' : 'missing' });
        const service = { ...using('app_x', []), Spec: before.spec };
        const inventory: Inventory = {
          nodes: [node],
          services: [service],
          tasks: [aTask(service, { node: 'a' })],
          record: { stack: 'app', entries: [] },
          images: new Map(
            [first, next].flatMap(({ spec, image }) =>
              image ? [[spec.TaskTemplate.ContainerSpec?.Image ?? '', image]] : [],
            ),
          ),
          disks: new Map([[node.ID, disk]]),
        };
        const plan = ({ spec }: Workload) => planData({ specs: [spec], touched: new Set(['app_x']) }, inventory);
        expect(plan(first).losses).toEqual([]);
        const {
          specs: [spec = next.spec],
          losses,
        } = plan(next);
        expect(losses.length > 0 || isSamePlace(rows, rowsOf({ ...next, spec }))).toBe(true);
      }),
      { seed: 80, numRuns: 1000 },
    );
  });
});
