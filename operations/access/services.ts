/** Reads and changes the services of a whole swarm, whichever stack they belong to. */
import { STACK_LABEL } from '../../core/compose/objects';
import { isNotFound, ApiError, type EngineApi } from '../../core/docker/engine-api';
import type { ApiNetwork, ApiService, ApiTask, ServiceSpec } from '../../core/docker/types';
import { FRESH_LABEL, isFresh } from '../../core/swarm/exec/fresh';
import type { SwarmContents } from '../../core/swarm/releases/refusals';
import { canonical } from '../../core/swarm/services/tasks';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import type { RunningSwarm } from '../../core/swarm/takeover/stacks';
import type { StepContext } from '../context';
import type { ConnectedMachine, RunOnManager } from './access';

type Context = Pick<StepContext, 'signal'>;

/**
 * Reads all services, tasks and nodes. Leaves out the temporary services of `exec --fresh`, which callers must not wait
 * for, pin or report.
 */
export function readSwarm(onManager: RunOnManager, { signal }: Partial<Context> = {}): Promise<SwarmSnapshot> {
  return onManager(async ({ api }) => {
    const [services, tasks, nodes] = await Promise.all([
      api.services({}, { signal }),
      api.tasks({}, { signal }),
      api.nodes({}, { signal }),
    ]);
    const fresh = new Set(services.filter(isFresh).map(({ ID }) => ID));
    return {
      services: services.filter(({ ID }) => !fresh.has(ID)),
      tasks: tasks.filter(({ ServiceID }) => !fresh.has(ServiceID)),
      nodes,
    };
  });
}

/** Everything in a swarm at one time. */
export interface SwarmState extends RunningSwarm {
  /** The name of each network by its id, as services refer to networks by id. */
  networkNames: Readonly<Record<string, string>>;
}

/** Reads everything in a swarm but the temporary services of `exec --fresh`, and their tasks. */
export async function readSwarmState(manager: ConnectedMachine, { signal }: Context): Promise<SwarmState> {
  const { api } = manager;
  const [contents, tasks] = await Promise.all([readContents(manager, { signal }), api.tasks({}, { signal })]);
  const networks = await withHostNetworks(api, contents, signal);
  const networkNames = Object.fromEntries(networks.map(({ Id, Name }) => [Id, Name]));
  const isOfFresh = ({ Spec }: ApiTask): boolean => Spec.ContainerSpec?.Labels?.[FRESH_LABEL] !== undefined;
  return { ...contents, networks, networkNames, tasks: tasks.filter((task) => !isOfFresh(task)) };
}

/** Reads everything in a swarm but its tasks, and the temporary services of `exec --fresh`. */
export async function readContents({ api }: ConnectedMachine, { signal }: Context): Promise<SwarmContents> {
  const [nodes, services, networks, configs, secrets] = await Promise.all([
    api.nodes({}, { signal }),
    api.services({}, { signal }),
    api.networks({}, { signal }),
    api.configs({}, { signal }),
    api.secrets({}, { signal }),
  ]);
  return { nodes, services: services.filter((service) => !isFresh(service)), networks, configs, secrets };
}

/** Adds the networks `host` and `bridge` if services use them: they have an id in the swarm that no list shows. */
export async function withHostNetworks(
  api: EngineApi,
  { services, networks }: Pick<SwarmContents, 'services' | 'networks'>,
  signal: AbortSignal,
): Promise<ApiNetwork[]> {
  const targets = services.flatMap(({ Spec }) => Spec.TaskTemplate.Networks ?? []).map(({ Target }) => Target);
  const unlisted = [...new Set(targets)].filter((id) => !networks.some(({ Id, Name }) => id === Id || id === Name));
  const lookups = unlisted.map((id) =>
    api.network(id, { signal }).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
      return [];
    }),
  );
  return [...networks, ...(await Promise.all(lookups)).flat()];
}

/** Changes the spec of a service, unless it has the change already or somebody has removed it. */
export function changeService(
  onManager: RunOnManager,
  id: string,
  context: Context,
  change: (spec: ServiceSpec) => ServiceSpec,
): Promise<void> {
  return writeSpec(onManager, id, context, ({ Spec }) => {
    const spec = change(Spec);
    return canonical(spec) === canonical(Spec) ? undefined : spec;
  });
}

/**
 * Updates a service, even if the new spec equals its current one. Does nothing if somebody has removed the service.
 * @param specFor returns the new spec; undefined to skip the update
 */
export async function writeSpec(
  onManager: RunOnManager,
  id: string,
  { signal }: Context,
  specFor: (service: ApiService) => ServiceSpec | undefined,
): Promise<void> {
  await onManager(({ api }) =>
    changeVersioned(async () => {
      const service = await api.service(id, { signal });
      const spec = specFor(service);
      if (spec) await api.serviceUpdate(id, service.Version.Index, { spec }, { signal });
    }),
  ).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
}

/** Labels, roles and the swarm's own bookkeeping change the same object, so conflicts are common. */
const ATTEMPTS = 5;

/** Repeats an update if another one came in between. @param change reads the object, then writes it */
export async function changeVersioned(change: () => Promise<void>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await change();
      return;
    } catch (error) {
      if (attempt === ATTEMPTS || !String(error).includes('update out of sequence')) throw error;
    }
  }
}

/**
 * Returns true if the object was changed in the meantime: by another run, or by an earlier attempt of this run whose
 * manager failed before it could answer.
 */
export function isRace(error: unknown): boolean {
  if (!(error instanceof ApiError)) return false;
  const { status, parts } = error;
  return status === 409 || status === 404 || parts.cause.includes('update out of sequence');
}

/**
 * Ignores the error that an object exists already. Another run has created it, or an earlier attempt of this run whose
 * manager failed before it could answer.
 */
export function ignoreConflict(error: unknown): void {
  if (!(error instanceof ApiError && error.status === 409)) throw error;
}

export function ignoreNotFound(error: unknown): void {
  if (!isNotFound(error)) throw error;
}

export const stackFilter = (stack: string) => ({ label: [`${STACK_LABEL}=${stack}`] });

/** The services and tasks of the stack, and all nodes. */
export type StackView = SwarmSnapshot;

export async function viewStack(api: EngineApi, stack: string, signal: AbortSignal): Promise<StackView> {
  const [services, tasks, nodes] = await Promise.all([
    api.services(stackFilter(stack), { signal }),
    api.tasks(stackFilter(stack), { signal }),
    api.nodes({}, { signal }),
  ]);
  return { services, tasks, nodes };
}
