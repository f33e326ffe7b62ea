/** Finds the parts of a stack's model that depend on a variable. */
import { OLDER_KEYS } from './support/deploy';
import { PathSet, startsWith } from './yaml/paths';
import type { Path, VariableUse } from './yaml/source';

/** A path in a model; empty for all of it. Lists count as one value, because they are sorted. */
export type ModelPlace = string[];

/**
 * Returns the paths in a model whose values depend on the given variables. A value that determines other keys, such as
 * a service's mode, results in a shorter path that includes them.
 */
export function dependentPaths(uses: readonly VariableUse[], names: ReadonlySet<string>): ModelPlace[] {
  return outermost(uses.filter((use) => use.names.some((name) => names.has(name))).flatMap(placesOf));
}

/** Removes duplicates, and places that are inside others. */
export function outermost(places: readonly ModelPlace[]): ModelPlace[] {
  const distinct = [...new Map(places.map((place) => [JSON.stringify(place), place])).values()];
  const all = new PathSet();
  for (const place of distinct) all.add(place);
  return distinct.filter((place) => place.length === 0 || !all.hasStartOf(place.slice(0, -1)));
}

/** Returns the paths in a model that one value of a compose file ends up in. */
export function placesOf({ path, written }: VariableUse): ModelPlace[] {
  const [section, name, key, ...inside] = path;
  if (section === undefined || (section === 'services' && name === undefined)) return [[]];
  if (section !== 'services') return [ofObject(path)];
  const service = ['services', String(name)];
  // The list of networks depends on the networks that services use.
  if (key === undefined) return [service, ['networks']];
  if (key === 'networks' && (inside.length === 0 || typeof inside[0] === 'number'))
    return [[...service, 'networks'], ['networks']];
  if (key === 'network_mode') return [[...service, 'networks'], [...service, 'ports'], ['networks']];
  // The limit of swap is computed from that of memory.
  if (key === 'mem_limit' || key === 'memswap_limit') return [[...service, 'deploy', 'resources', 'limits']];
  if (key === 'platform')
    return [
      [...service, 'platform'],
      [...service, 'deploy', 'placement', 'constraints'],
    ];
  // These aren't part of the model.
  if (key === 'build' || key === 'profiles') return [];
  return [[...service, ...ofService([key, ...inside], written)]];
}

/** Returns the path for a value of a network, volume, config or secret. */
function ofObject(path: Path): ModelPlace {
  const place = keysOf(path);
  const [section = '', name, key] = place;
  if (name === undefined) return [section];
  // `external` determines which other keys are used.
  if (key === 'external') return [section, name];
  return key === 'ipam' ? [section, name, key] : place;
}

/** Keys whose values end up under another key of the model, or affect all keys beside them. */
const ELSEWHERE: readonly { from: readonly string[]; to: readonly string[] }[] = [
  ...OLDER_KEYS.map(({ older, inDeploy }) => ({ from: [older], to: ['deploy', ...inDeploy] })),
  { from: ['container_name'], to: ['networks'] },
  { from: ['shm_size'], to: ['volumes'] },
  { from: ['tmpfs'], to: ['volumes'] },
  { from: ['deploy', 'mode'], to: ['deploy'] },
  { from: ['deploy', 'placement', 'max_replicas_per_node'], to: ['deploy', 'placement'] },
  { from: ['healthcheck', 'disable'], to: ['healthcheck'] },
  { from: ['healthcheck', 'test'], to: ['healthcheck'] },
  { from: ['logging', 'driver'], to: ['logging'] },
  { from: ['extra_hosts'], to: ['extra_hosts'] },
  { from: ['env_file'], to: ['environment'] },
];

function ofService(path: Path, written = ''): ModelPlace {
  const place = keysOf(path);
  const elsewhere = ELSEWHERE.find(({ from }) => startsWith(place, from));
  if (elsewhere) return [...elsewhere.to];
  if (place[0] === 'depends_on') return place.slice(0, 2);
  const isPair = PAIRS.includes(place.join('.')) && path.length === place.length + 1;
  const [, key] = isPair ? (/^([^$=]+)(?:=|$)/.exec(written) ?? []) : [];
  return key === undefined ? place : [...place, key];
}

/** Keys that can also be written as a list of `KEY=value`. */
const PAIRS = ['environment', 'labels', 'sysctls', 'deploy.labels', 'logging.options'];

/** Returns the path up to the first list. */
function keysOf(path: Path): string[] {
  const index = path.findIndex((part) => typeof part === 'number');
  return path.slice(0, index === -1 ? undefined : index).map(String);
}
