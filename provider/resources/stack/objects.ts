/** Creates and removes the configs and secrets of a stack. Swarm can't change them, so new contents get new names. */
import { type StackModel } from '../../../core/compose/model';
import { isVersionOf, type SwarmObject } from '../../../core/compose/objects';
import { contentBytes } from '../../../core/compose/objects/content';
import { digestOf, keptConfigs } from '../../../core/compose/objects/kept';
import { type FileIds } from '../../../core/compose/swarm-spec/service';
import { isNotFound, type EngineApi } from '../../../core/docker/engine-api';
import { type ApiSwarmFile } from '../../../core/docker/types';
import { mapValues } from '../../../core/records';
import { type ConnectedMachine } from '../../../operations/access/access';
import { ignoreConflict, stackFilter } from '../../../operations/access/services';
import { type OperationContext } from '../../protocol/resource';
import { type Deployment } from './deployment';

/**
 * Creates the configs and secrets of a stack, except for configs that its services have already under another name.
 * @param objects see `swarmObjects`
 * @returns the ids of all configs and secrets that the services use, including external ones
 */
export async function provideObjects(
  manager: ConnectedMachine,
  stack: Pick<Deployment, 'name' | 'model' | 'contents'>,
  objects: ReadonlyMap<string, SwarmObject>,
  context: OperationContext,
): Promise<FileIds> {
  const named = new Map(objects);
  for (const [key, name] of await findKept(manager, stack, context)) {
    const object = objects.get(`configs.${key}`);
    if (object) named.set(`configs.${key}`, { ...object, name });
  }
  await createObjects(manager, [...named.values()], context);
  return findIds(manager, stack.model, named, context);
}

async function findKept(
  { api }: ConnectedMachine,
  stack: Pick<Deployment, 'name' | 'model' | 'contents'>,
  { signal }: OperationContext,
): Promise<ReadonlyMap<string, string>> {
  if (Object.values(stack.model.configs).every(({ external }) => external)) return new Map();
  const [services, configs] = await Promise.all([
    api.services(stackFilter(stack.name), { signal }),
    api.configs({}, { signal }),
  ]);
  const digests = mapValues(stack.contents.configs, (content) => digestOf(content));
  return keptConfigs(stack, digests, { services, configs });
}

/** Creates the configs and secrets that don't exist yet. */
async function createObjects(
  { api }: ConnectedMachine,
  objects: readonly SwarmObject[],
  context: OperationContext,
): Promise<void> {
  if (objects.length === 0) return;
  const { signal } = context;
  const there = await list(api, signal);
  for (const { kind, name, labels, data, template } of objects) {
    if (there[kind].has(name)) continue;
    context.status(`creating the ${kind} ${name}`);
    const bytes = contentBytes(data);
    const made =
      kind === 'config'
        ? api.configCreate(name, bytes, labels, { signal, template })
        : api.secretCreate(name, bytes, labels, { signal, template });
    await made.catch(ignoreConflict);
  }
}

async function findIds(
  { api }: ConnectedMachine,
  model: StackModel,
  own: ReadonlyMap<string, SwarmObject>,
  { signal }: OperationContext,
): Promise<FileIds> {
  const there = await list(api, signal);
  const idsOf = (kind: 'config' | 'secret'): FileIds['configs'] =>
    Object.fromEntries(
      Object.entries(model[`${kind}s`]).map(([key, object]) => {
        const name = own.get(`${kind}s.${key}`)?.name ?? object.name ?? key;
        return [key, { name, id: there[kind].get(name) ?? '' }];
      }),
    );
  return { configs: idsOf('config'), secrets: idsOf('secret') };
}

async function list(api: EngineApi, signal: AbortSignal): Promise<Record<'config' | 'secret', Map<string, string>>> {
  const [configs, secrets] = await Promise.all([api.configs({}, { signal }), api.secrets({}, { signal })]);
  const byName = (files: ApiSwarmFile[]) => new Map(files.map(({ ID, Spec }) => [Spec.Name, ID]));
  return { config: byName(configs), secret: byName(secrets) };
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
