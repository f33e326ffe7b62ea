/** Which mounts of a service and of another container lead to the same files. */
import * as fc from 'fast-check';
import { STACK_LABEL } from '../../../../../core/compose/objects';
import type { ApiListedContainer, ApiMount, ApiNode, ApiVolume } from '../../../../../core/docker/types';
import { findWriters } from '../../../../../core/swarm/data/other-writers';
import type { Disk } from '../../../../../core/swarm/data/places';
import { volumeNamed } from '../../../../support/simulation/data/volumes';

const [HERE, THERE] = [{ ID: 'here' }, { ID: 'there' }] as [ApiNode, ApiNode];
const bound = (device: string) => ({ type: 'none', o: 'bind', device });
const nfs = (path: string) => ({ type: 'nfs', o: 'addr=nas', device: `:${path}` });
const VOLUMES: ApiVolume[] = [
  volumeNamed('rows'),
  volumeNamed('rows-1'),
  volumeNamed('bound', bound('/srv/db')),
  volumeNamed('nas', nfs('/export/db')),
  { ...volumeNamed('plugin'), Driver: 'rexray', Mountpoint: '' },
];

/** @param source a volume's name, or a folder's path */
function mount(source: string, VolumeOptions?: ApiMount['VolumeOptions']): ApiMount {
  return { Type: source.startsWith('/') ? 'bind' : 'volume', Source: source, Target: '/data', VolumeOptions };
}

const declared = (Options: Record<string, string>): ApiMount => mount('new', { DriverConfig: { Options } });

/** True if a service that starts on `HERE` with a mount meets a container on `node` that writes to `source`. */
function meets(own: ApiMount, source: string, node = HERE): boolean {
  const written = source.startsWith('/') ? { Source: source } : { Name: source };
  const container = { State: 'running', Labels: null, Mounts: [{ ...written, Destination: '/data', RW: true }] };
  const diskOf = (one: ApiNode): [string, Disk] => {
    const containers = one === node ? [container as ApiListedContainer] : [];
    return [one.ID, { volumes: VOLUMES, containers, paths: new Map([['/etc/localtime', { content: 'other' }]]) }];
  };
  const TaskTemplate = { ContainerSpec: { Image: 'db:1', Mounts: [own] } };
  const spec = { Name: 'app_db', Labels: { [STACK_LABEL]: 'app' }, Mode: {}, TaskTemplate };
  const swarm = { nodes: [HERE, THERE], services: [], tasks: [] };
  return findWriters({ spec, nodes: [HERE] }, swarm, new Map(swarm.nodes.map(diskOf))).length > 0;
}

it.each([
  ['a volume and its folder', mount('rows'), '/var/lib/docker/volumes/rows/_data'],
  ['a folder in a volume', mount('/var/lib/docker/volumes/rows/_data/a'), 'rows'],
  ['a subfolder of a volume', mount('rows', { Subpath: 'a' }), 'rows'],
  ['a template', mount('rows-{{.Task.Slot}}'), 'rows-1'],
  ['a volume that is a bound folder', mount('bound'), '/srv'],
  ['a folder that is bound as a volume', mount('/srv/db/base'), 'bound'],
  ['a new volume that is a bound folder', declared(bound('/srv/db')), 'bound'],
  ['a folder with a trailing slash', mount('/srv/db'), '/srv/db/'],
  ['a volume of a plugin', mount('plugin'), 'plugin'],
  ['a folder of settings', mount('/etc/shop'), '/etc/shop'],
])('finds the same files in %s, on the same node only', (_, own, source) => {
  expect([meets(own, source), meets(own, source, THERE)]).toEqual([true, false]);
});

it('finds the writer of a network share on any node, under any name', () => {
  expect(meets(declared(nfs('/export')), 'nas', THERE)).toBe(true);
  expect(meets(declared(nfs('/export/other')), 'nas', THERE)).toBe(false);
});

it.each([
  ['another volume', mount('rows'), 'rows-1'],
  ['another subfolder', mount('rows', { Subpath: 'a' }), '/var/lib/docker/volumes/rows/_data/b'],
  ['a folder with a longer name', mount('/srv/db'), '/srv/db2'],
  ['a folder above all volumes', mount('rows'), '/var'],
  ['a monitor', mount('/srv/db'), '/'],
  ['a monitor of its own', mount('/'), '/srv/db'],
  ['Docker’s socket', mount('/var/run/docker.sock'), '/var/run/docker.sock'],
  ['the time zone', mount('/etc/localtime'), '/etc/localtime'],
  ['a volume in memory', mount('rows', { DriverConfig: { Options: { type: 'tmpfs' } } }), 'rows'],
])('finds no writer in %s', (_, own, source) => {
  expect(meets(own, source)).toBe(false);
});

it('finds the writer of a folder exactly if one path begins with the other, however the service mounts it', async () => {
  const names = fc.array(fc.constantFrom('a', 'ab', 'b'), { maxLength: 3 });
  const pathOf = (parts: string[]): string => ['/srv', ...parts].join('/');
  await fc.assert(
    fc.property(names, names, fc.boolean(), (own, other, asVolume) => {
      const areNested = own.slice(0, other.length).every((name, index) => name === other[index]);
      expect(meets(asVolume ? declared(bound(pathOf(own))) : mount(pathOf(own)), pathOf(other))).toBe(areNested);
    }),
    { seed: 1 },
  );
});
