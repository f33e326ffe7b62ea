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
  /** All configs and secrets of the compose file, except the external ones. */
  objects: SwarmObject[];
  /** The objects to create. A config that the services already have under another name isn't among them. */
  newObjects: SwarmObject[];
  /** Names and ids of all configs and secrets, by their keys in the compose file. New ones have an empty id. */
  ids: FileIds;
}

export function planObjects(deployment: Deployment, swarm: SwarmState): PlannedObjects {
  const { name, model, contents, nameKey } = deployment;
  const objects = swarmObjects(model, name, contents, nameKey);
  const withSwarmNames = new Map(objects);
  const digests = mapValues(contents.configs, (content) => digestOf(content));
  const running = { services: stackIn(swarm, name).services, configs: swarm.configs };
  // An existing config with the same content stays in use under its name, such as one from `docker stack deploy`.
  for (const [key, existingName] of keptConfigs(deployment, digests, running)) {
    const object = objects.get(`configs.${key}`);
    if (object) withSwarmNames.set(`configs.${key}`, { ...object, name: existingName });
  }
  const idsOf = (kind: 'configs' | 'secrets'): FileIds['configs'] =>
    Object.fromEntries(
      Object.entries(model[kind]).map(([key, declared]) => {
        const objectName = withSwarmNames.get(`${kind}.${key}`)?.name ?? declared.name ?? key;
        return [key, { name: objectName, id: idOf(swarm[kind], objectName) ?? '' }];
      }),
    );
  return {
    objects: [...objects.values()],
    newObjects: [...withSwarmNames.values()].filter(
      (object) => idOf(swarm[`${object.kind}s`], object.name) === undefined,
    ),
    ids: { configs: idsOf('configs'), secrets: idsOf('secrets') },
  };
}

/** Returns a key for the hashes in the names of a stack's secrets. */
export function newNameKey(): string {
  return randomBytes(16).toString('hex');
}
