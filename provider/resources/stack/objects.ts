/** Plans the configs and secrets of a stack. Swarm can't change them, so new contents get new names. */
import { randomBytes } from 'node:crypto';
import { type SwarmObject, swarmObjects } from '../../../core/compose/objects';
import { digestOf, keptConfigs } from '../../../core/compose/objects/kept';
import { type FileIds } from '../../../core/compose/swarm-spec/service';
import { mapValues } from '../../../core/records';
import { idOf } from '../../../core/swarm/releases/file-ids';
import { stackIn } from '../../../core/swarm/snapshot';
import { type SwarmState } from '../../../operations/access/services';
import { type Deployment } from './deployment';

interface PlannedObjects {
  /** All of the compose file, but the external ones. */
  objects: SwarmObject[];
  /** Those that the swarm lacks. A config that the services have already under another name isn't among them. */
  newObjects: SwarmObject[];
  /** Of all that the services use. New ones have an empty id. */
  ids: FileIds;
}

export function planObjects(deployment: Deployment, swarm: SwarmState): PlannedObjects {
  const { name, model, contents, nameKey } = deployment;
  const objects = swarmObjects(model, name, contents, nameKey);
  const named = new Map(objects);
  const digests = mapValues(contents.configs, (content) => digestOf(content));
  const running = { services: stackIn(swarm, name).services, configs: swarm.configs };
  for (const [key, kept] of keptConfigs(deployment, digests, running)) {
    const object = objects.get(`configs.${key}`);
    if (object) named.set(`configs.${key}`, { ...object, name: kept });
  }
  const idsOf = (kind: 'configs' | 'secrets'): FileIds['configs'] =>
    Object.fromEntries(
      Object.entries(model[kind]).map(([key, declared]) => {
        const objectName = named.get(`${kind}.${key}`)?.name ?? declared.name ?? key;
        return [key, { name: objectName, id: idOf(swarm[kind], objectName) ?? '' }];
      }),
    );
  return {
    objects: [...objects.values()],
    newObjects: [...named.values()].filter((object) => idOf(swarm[`${object.kind}s`], object.name) === undefined),
    ids: { configs: idsOf('configs'), secrets: idsOf('secrets') },
  };
}

/** Returns a key for the hashes in the names of a stack's secrets. */
export function newNameKey(): string {
  return randomBytes(16).toString('hex');
}
