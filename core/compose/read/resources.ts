/** Reads the limits and reservations of a service, from `deploy.resources` and from the older keys beside `deploy`. */
import type { DeployModel, ResourceModel } from '../model';
import {
  DISCRETE_RESOURCE_KEYS,
  GENERIC_RESOURCE_KEYS,
  LIMITS_KEYS,
  RESERVATIONS_KEYS,
  RESOURCES_KEYS,
} from '../support/deploy';
import { byText, compact, type Cursor, present } from '../yaml/cursor';

/** The minimum values of swarm (swarmkit controlapi). A smaller value was most likely meant in another unit. */
const LEAST_MEMORY = 4 * 1024 * 1024;
const LEAST_CPUS = 0.001;

/** The kernel's default of cpu.cfs_period_us. */
const CPU_PERIOD = 100_000;

export function readResources(service: Cursor): DeployModel['resources'] {
  const resources = service.at('deploy').at('resources').support(RESOURCES_KEYS);
  const limits = resources.at('limits').support(LIMITS_KEYS);
  const reservations = resources.at('reservations').support(RESERVATIONS_KEYS);
  const generic = present(reservations.at('generic_resources').items().map(readGeneric));
  generic.sort((one, other) => byText(one.kind, other.kind) || one.value - other.value);
  const cpus = either(readCpus, limits.at('cpus'), service.at('cpus'));
  const quota = readQuota(service);
  if (cpus !== undefined && quota !== undefined && cpus !== quota)
    service.at('cpu_quota').report('cpus sets another limit; remove one of the two');
  const memory = either(readMemory, limits.at('memory'), service.at('mem_limit'));
  return {
    limits: compact<ResourceModel>({
      cpus: cpus ?? quota,
      memory,
      swap: readSwap(service.at('memswap_limit'), memory, [limits.at('memory'), service.at('mem_limit')]),
      pids: either((at) => at.number({ least: -1 }), limits.at('pids'), service.at('pids_limit')),
    }),
    reservations: compact<ResourceModel>({
      cpus: readCpus(reservations.at('cpus')),
      memory: either(readMemory, reservations.at('memory'), service.at('mem_reservation')),
      generic_resources: generic.length > 0 ? generic : undefined,
    }),
  };
}

/** Reads a value that has two keys. Like docker compose, it accepts both if they agree. */
function either<T>(read: (at: Cursor) => T | undefined, inDeploy: Cursor, older: Cursor): T | undefined {
  const [one, other] = [read(inDeploy), read(older)];
  if (one !== undefined && other !== undefined && one !== other)
    older.report(`${inDeploy.path.slice(2).join('.')} has another value; remove one of the two`);
  return one ?? other;
}

function readMemory(at: Cursor): number | undefined {
  const bytes = at.bytes();
  if (bytes && bytes < LEAST_MEMORY) at.report('must be at least 4m');
  return bytes;
}

/**
 * Converts `memswap_limit`, the sum of memory and swap, to swarm's limit for swap alone.
 * @param limits the keys that can set `memory`
 */
function readSwap(at: Cursor, memory: number | undefined, limits: readonly Cursor[]): number | undefined {
  const total = at.plain() === '-1' ? -1 : at.bytes();
  if (!total || limits.some(({ source, path }) => source.dependsOnUnknown(path))) return undefined;
  if (!memory) at.report('needs a memory limit; set mem_limit');
  else if (total !== -1 && total < memory) at.report('is the sum of memory and swap, so it must be at least mem_limit');
  return total === -1 ? total : total - (memory ?? 0);
}

function readCpus(at: Cursor): string | undefined {
  return cpusText(at, at.number({ whole: false }));
}

/** A quota of -1 or 0 means no limit. */
function readQuota(service: Cursor): string | undefined {
  const at = service.at('cpu_quota');
  const [quota = 0, period = 0] = [at.number({ least: -1 }), service.at('cpu_period').number()];
  return quota > 0 ? cpusText(at, quota / (period || CPU_PERIOD)) : undefined;
}

function cpusText(at: Cursor, cpus: number | undefined): string | undefined {
  if (cpus && cpus < LEAST_CPUS) at.report('must be at least 0.001');
  return cpus === undefined ? undefined : String(cpus);
}

function readGeneric(resource: Cursor): { kind: string; value: number } | undefined {
  const spec = resource.support(GENERIC_RESOURCE_KEYS).at('discrete_resource_spec');
  spec.support(DISCRETE_RESOURCE_KEYS);
  const [kind, value] = [spec.at('kind').text(), spec.at('value').number()];
  return kind === undefined || value === undefined ? undefined : { kind, value };
}
