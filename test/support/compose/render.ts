/** Converts a parsed stack back to a compose file, to compare how docker's own command and this project deploy it. */
import type { FileObjectModel, NetworkModel, ServiceModel, StackModel, VolumeModel } from '../../../core/compose/model';
import { type Contents, type SwarmObject, swarmObjects } from '../../../core/compose/objects';
import { mapValues } from '../../../core/records';

/** The input for docker's command: a compose file, and the objects that must exist before. */
export interface Deployable {
  /** JSON, which is YAML too, for the standard input of `docker stack deploy -c -`. */
  compose: string;
  objects: SwarmObject[];
}

/**
 * Returns the stack in a form that all versions of `docker stack deploy` since Docker 26 read in the same way. The same
 * model always results in the same text. Configs and secrets with content become external objects, whose names contain
 * a hash of the content.
 *
 * @param nameKey see {@link swarmObjects}.
 */
export function renderDeployable(model: StackModel, stack: string, contents: Contents, nameKey: string): Deployable {
  const objects = swarmObjects(model, stack, contents, nameKey);
  const external = (kind: string, all: Record<string, FileObjectModel>) =>
    mapValues(all, (object, key) => ({
      external: true,
      name: objects.get(`${kind}.${key}`)?.name ?? object.name ?? key,
    }));
  const file = {
    services: mapValues(model.services, renderService),
    networks: mapValues(model.networks, (network) => prune(withoutExternalExtras(network))),
    volumes: mapValues(model.volumes, (volume) => prune(withoutExternalExtras(volume))),
    configs: external('configs', model.configs),
    secrets: external('secrets', model.secrets),
  };
  return { compose: toText(file), objects: [...objects.values()] };
}

function renderService(service: ServiceModel): unknown {
  const { limits, reservations } = service.deploy.resources;
  const memory = (bytes: number | undefined) => (bytes === undefined ? undefined : String(bytes));
  const generic = reservations.generic_resources?.map((resource) => ({ discrete_resource_spec: resource }));
  return prune({
    ...service,
    // `docker stack deploy` ignores the order of services.
    depends_on: undefined,
    networks: mapValues(service.networks, ({ aliases, driver_opts }) =>
      aliases.length === 0 && !driver_opts ? null : { aliases, driver_opts },
    ),
    deploy: {
      ...service.deploy,
      resources: {
        limits: { ...limits, memory: memory(limits.memory) },
        reservations: { ...reservations, memory: memory(reservations.memory), generic_resources: generic },
      },
    },
  });
}

/** Keeps only the name of external networks and volumes: docker rejects even an empty driver_opts beside `external`. */
function withoutExternalExtras(entry: NetworkModel | VolumeModel): unknown {
  return entry.external ? { external: true, name: entry.name } : { ...entry, external: undefined };
}

/** Removes undefined and empty values at all levels. Keeps null, which means a network without settings. */
function prune(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(prune);
  if (typeof value !== 'object' || value === null) return value;
  const kept = Object.entries(value)
    .map(([key, inner]): [string, unknown] => [key, prune(inner)])
    .filter(([, inner]) => inner !== undefined && !isEmpty(inner));
  return Object.fromEntries(kept);
}

function isEmpty(value: unknown): boolean {
  return typeof value === 'object' && value !== null && Object.keys(value).length === 0;
}

/**
 * Converts the file to JSON for docker. Dollar signs are doubled, as docker replaces variables in all values again.
 * Some characters are escaped, as docker's YAML parser rejects them although JSON allows them.
 */
function toText(file: unknown): string {
  const doubled = (_key: string, value: unknown) => (typeof value === 'string' ? value.replaceAll('$', '$$$$') : value);
  const unreadable = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;
  const escape = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return `${JSON.stringify(file, doubled, 2).replace(unreadable, escape)}\n`;
}
