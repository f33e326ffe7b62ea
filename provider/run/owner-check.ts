/** Checks who owns the swarm before the first change of a run, whichever resource makes that change. */
import { ownerOf } from '../../core/state/urn';
import { type PropertyMap } from '../../core/state/values';
import { type MachineEndpoint, type ManagerEndpoint } from '../../core/swarm/endpoints';
import { type AnyResource, type OperationContext } from '../protocol/resource';
import { withLogins } from './inputs';
import { type RunParts } from './run';

const tokensOf = (...types: string[]): string[] => types.map((type) => `swarm:index:${type}`);

/** Resources that change no machine. Preflight checks the owner itself, as its machines may still be booting. */
const CHANGE_NOTHING = tokensOf('KeyPair', 'HostKey', 'Claim', 'Preflight');

/** Resources whose deletion changes nothing on the machines. */
const DELETE_NOTHING = [...CHANGE_NOTHING, ...tokensOf('StaticAddress', 'Host', 'Script', 'Engine', 'NodeImage')];

/** Wraps a resource, so that it leaves the machines of another environment's swarm alone. */
export function withOwnerCheck(resource: AnyResource, run: RunParts<'access' | 'firstContact'>): AnyResource {
  const guarded = async <T>(
    exempt: readonly string[],
    inputs: PropertyMap,
    context: OperationContext,
    work: () => Promise<T>,
  ): Promise<T> => {
    run.access.owner = ownerOf(context.urn);
    if (!exempt.includes(resource.token)) await checkOnce(run, inputs, context);
    return work();
  };
  return Object.assign(Object.create(resource) as AnyResource, {
    create: (inputs, context) => guarded(CHANGE_NOTHING, inputs, context, () => resource.create(inputs, context)),
    update: (old, inputs, context) =>
      guarded(CHANGE_NOTHING, inputs, context, () => resource.update(old, inputs, context)),
    delete: (old, context) => guarded(DELETE_NOTHING, old.inputs, context, () => resource.delete(old, context)),
    read: (old, context) => {
      run.access.owner = ownerOf(context.urn);
      return resource.read(old, context);
    },
  } satisfies Partial<AnyResource>);
}

/** @throws ForeignSwarm */
async function checkOnce(
  run: RunParts<'access' | 'firstContact'>,
  inputs: PropertyMap,
  context: OperationContext,
): Promise<void> {
  const { firstContact } = run;
  const ask = async (machines: readonly MachineEndpoint[]): Promise<void> => {
    const manager = await run.access.checkOwner(machines, context);
    if (manager) firstContact.noteSwarm(manager.swarm, context.urn);
  };
  const { managers = firstContact.managers } = withLogins(inputs as { managers?: ManagerEndpoint[] });
  if (managers.length > 0) firstContact.ownerCheck ??= ask(managers);
  // If no managers are known, each resource asks its own machine. The answer isn't shared, as that machine may be a
  // worker.
  await (firstContact.ownerCheck ?? ask([inputs as unknown as MachineEndpoint]));
}
