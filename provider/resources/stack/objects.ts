/** Plans and removes the configs and secrets of a stack. Swarm can't change them, so new contents get new names. */
import { type StackModel } from '../../../core/compose/model';
import { isVersionOf, type SwarmObject, swarmObjects } from '../../../core/compose/objects';
import { digestOf, keptConfigs } from '../../../core/compose/objects/kept';
import { type FileIds } from '../../../core/compose/swarm-spec/service';
import { isNotFound } from '../../../core/docker/engine-api';
import { mapValues } from '../../../core/records';
import { idOf } from '../../../core/swarm/releases/file-ids';
import { stackIn } from '../../../core/swarm/snapshot';
import { type ConnectedMachine } from '../../../operations/access/access';
import { stackFilter, type SwarmState } from '../../../operations/access/services';
import { type OperationContext } from '../../protocol/resource';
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

/**
 * Removes old versions of configs and secrets, except for versions that a task still uses. External objects and objects
 * made by `docker stack deploy` stay even if they have the stack's label, as they couldn't be created again.
 * @param objects the versions that stay
 */
export async function removeUnused(
  { api }: ConnectedMachine,
  { name: stack, model }: { name: string; model?: StackModel },
  objects: readonly Pick<SwarmObject, 'kind' | 'name'>[],
  context: OperationContext,
): Promise<void> {
  const { signal } = context;
  const externals = (['config', 'secret'] as const).flatMap((kind) =>
    Object.entries(model?.[`${kind}s`] ?? {}).flatMap(([key, { external, name = key }]) =>
      external ? { kind, name } : [],
    ),
  );
  const wanted = new Set([...objects, ...externals].map(({ kind, name }) => `${kind} ${name}`));
  const isOld = (kind: SwarmObject['kind'], name: string): boolean =>
    isVersionOf(name) && !wanted.has(`${kind} ${name}`);
  const [configs, secrets] = await Promise.all([
    api.configs(stackFilter(stack), { signal }),
    api.secrets(stackFilter(stack), { signal }),
  ]);
  const inUse = (error: unknown): void => {
    if (!isNotFound(error) && !String(error).includes('is in use')) throw error;
  };
  for (const { ID, Spec } of configs) {
    if (isOld('config', Spec.Name)) await api.configRemove(ID, { signal }).catch(inUse);
  }
  for (const { ID, Spec } of secrets) {
    if (isOld('secret', Spec.Name)) await api.secretRemove(ID, { signal }).catch(inUse);
  }
}
