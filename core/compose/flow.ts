/**
 * Finds the values of a stack's model (the parsed compose file, see model.ts) that depend on a variable. Callers use
 * this to treat those values as secret, or as unknown in a preview.
 *
 * Most values have the same path in the file and in the model. This file has the exceptions: with `scale: ${COUNT}` in
 * the service `web`, it is `services.web.deploy.replicas` that depends on COUNT.
 */
import { OLDER_KEYS } from './support/deploy';
import { PathSet, startsWith } from './yaml/paths';
import type { Path, VariableUse } from './yaml/source';

/** A path in a model; empty for all of it. Lists count as one value, because they are sorted. */
export type ModelPath = string[];

/**
 * Returns the paths in a model whose values depend on the given variables. A value that determines other keys, such as
 * a service's mode, results in a shorter path that includes them.
 */
export function dependentPaths(uses: readonly VariableUse[], names: ReadonlySet<string>): ModelPath[] {
  return outermost(uses.filter((use) => use.names.some((name) => names.has(name))).flatMap(modelPathsOf));
}

/** Removes duplicates, and paths that are inside other paths of the list. */
export function outermost(paths: readonly ModelPath[]): ModelPath[] {
  const distinct = [...new Map(paths.map((path) => [JSON.stringify(path), path])).values()];
  const all = new PathSet();
  for (const path of distinct) all.add(path);
  return distinct.filter((path) => path.length === 0 || !all.hasStartOf(path.slice(0, -1)));
}

/** Returns the paths in a model that one value of a compose file ends up in. */
export function modelPathsOf({ path, written }: VariableUse): ModelPath[] {
  const [section, name, key, ...inside] = path;
  if (section === undefined || (section === 'services' && name === undefined)) return [[]];
  if (section !== 'services') return [ofObject(path)];
  const service = ['services', String(name)];
  // The list of networks depends on the networks that services use.
  if (key === undefined) return [service, ['networks']];
  // A variable may choose a network, as in `networks: ["${NET}"]`. One in a network's settings, such as an alias,
  // can't.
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
  // These aren't in the model.
  if (key === 'build' || key === 'profiles') return [];
  return [[...service, ...ofService([key, ...inside], written)]];
}

/** Returns the path for a value of a network, volume, config or secret. */
function ofObject(path: Path): ModelPath {
  const keys = keysOf(path);
  const [section = '', name, key] = keys;
  if (name === undefined) return [section];
  // `external` determines which other keys are used.
  if (key === 'external') return [section, name];
  return key === 'ipam' ? [section, name, key] : keys;
}

/** Keys of a service whose values end up under another key of the model, or affect all keys beside them. */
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

/**
 * Returns the model's path for a value of a service. Both paths start inside the service. An entry of a list stands for
 * the whole list, unless it is a pair with a literal key: `DB=${DB}` under `environment` gives `environment.DB`.
 * @param written the value before its variables were replaced
 */
function ofService(path: Path, written = ''): ModelPath {
  const keys = keysOf(path);
  const elsewhere = ELSEWHERE.find(({ from }) => startsWith(keys, from));
  if (elsewhere) return [...elsewhere.to];
  if (keys[0] === 'depends_on') return keys.slice(0, 2);
  const isPair = PAIRS.includes(keys.join('.')) && path.length === keys.length + 1;
  const [, key] = isPair ? (/^([^$=]+)(?:=|$)/.exec(written) ?? []) : [];
  return key === undefined ? keys : [...keys, key];
}

/** Keys that can also be written as a list of `KEY=value`. */
const PAIRS = ['environment', 'labels', 'sysctls', 'deploy.labels', 'logging.options'];

/** Returns the path up to the first list. */
function keysOf(path: Path): string[] {
  const index = path.findIndex((key) => typeof key === 'number');
  return path.slice(0, index === -1 ? undefined : index).map(String);
}
