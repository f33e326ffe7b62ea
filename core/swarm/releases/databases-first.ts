/** Orders a release that replaces a database and its client, if the compose file has no `depends_on` for them. */
import type { ServiceSpec } from '../../docker/types';
import { isDatabaseAt } from '../data/image-volumes';
import { dataOf, type Inventory, workloadOf } from '../data/inventory';
import { namesHost } from '../data/restore/dependents';
import { isAnyJob } from '../services/mode';
import { serviceNamed } from '../snapshot';

/**
 * Splits a wave in two if it replaces both a running database and a service that names it as a host: first the
 * databases, then all other services. Many clients exit without their database: docker compose starts them again, but
 * swarm fails the update.
 * @param touched the services whose tasks are started or replaced
 */
export function databasesFirst(
  wave: readonly string[],
  touched: readonly ServiceSpec[],
  inventory: Inventory,
): (readonly string[])[] {
  const specs = touched.filter(({ Name }) => wave.includes(Name));
  const added = specs.filter(({ Name }) => !serviceNamed(Name, inventory));
  const isDatabase = (spec: ServiceSpec): boolean =>
    !isAnyJob(spec) && dataOf(spec.Name, inventory).some(({ path }) => isDatabaseAt(workloadOf(spec, inventory), path));
  const databases = specs.filter((spec) => !added.includes(spec) && isDatabase(spec));
  const possibleClients = specs.filter((spec) => !databases.includes(spec));
  const hasClient = databases.some((database) => possibleClients.some((spec) => namesHost(spec, database)));
  // The wave stays whole if a database names a new service: a member of a cluster may not become healthy without it.
  const needsNewService = databases.some((database) => added.some((spec) => namesHost(database, spec)));
  if (!hasClient || needsNewService) return [wave];
  const first = databases.map(({ Name }) => Name);
  return [first, wave.filter((name) => !first.includes(name))];
}
