/** The provider `swarm`: its resources, which share the connections to the machines. */
import { messageOf } from '../core/errors';
import { NOTES_VARIABLE } from '../core/failure-notes';
import { DECLARE_INTENT, type Intent } from '../core/swarm/takeover/intent';
import { BackupResource } from './backup/resource';
import { ClaimResource } from './claim/resource';
import { ClusterResource } from './cluster/resource';
import { EngineResource } from './engine/resource';
import { HostKeyResource } from './host-key/resource';
import { membersAmong } from './host/member';
import { HostResource } from './host/resource';
import { Importer } from './import/importer';
import { type ReadSource } from './import/source';
import { KeyPairResource } from './key-pair/resource';
import { NodeImageResource } from './node-image/resource';
import { Duplicates } from './node/duplicates';
import { NodeResource } from './node/resource';
import { withStoredManagers } from './old-formats/missing-managers';
import { StoredSwarms } from './old-formats/stored-swarms';
import { PortFilterResource } from './port-filter/resource';
import { type LookedAt, type PreflightMachine } from './preflight/properties';
import { PreflightResource } from './preflight/resource';
import { type AnyResource, type Existing, type Found } from './protocol/resource';
import { type ProviderDefinition } from './protocol/definition';
import { Progress } from './protocol/progress';
import { type PropertyMap } from './protocol/values';
import { schema } from './schema';
import { SchedulerResource } from './scheduler/resource';
import { ScriptResource } from './script/resource';
import { Access } from './shared/access';
import { withConnectionLines } from './shared/connection-encoding';
import { WaitAbandoned } from './shared/failures';
import { withOwnerCheck } from './shared/owner-check';
import { PowerCheck } from './shared/power-check';
import { type MachineEndpoint, type ManagerEndpoint } from './shared/endpoints';
import { withLogins } from './shared/inputs';
import { isSwarmLocked, isSwarmUnreachable } from './shared/no-manager';
import { allowsLostManagers, areMachinesDeleted } from './shared/override';
import { ProviderLogin } from './shared/provider-login';
import { StackResource } from './stack/resource';
import { StaticAddressResource } from './static-address/resource';

/** The machines of the environment, as the program passes them. `found` is missing until they have passed preflight. */
interface ToldMachines {
  machines: PreflightMachine[];
  found?: Record<string, LookedAt>;
}

/**
 * @param loadReader loads the reader of environment files, for `pulumi import`
 * @param access connections to the machines. Default: new ones
 */
export function provider(
  version: string,
  loadReader: () => Promise<ReadSource>,
  access = new Access(),
): ProviderDefinition {
  const importer = new Importer(loadReader);
  const login = new ProviderLogin();
  const power = new PowerCheck(access);
  const resources = [
    new KeyPairResource(),
    new StaticAddressResource(access),
    new HostKeyResource(access),
    new PreflightResource(access, power),
    new HostResource(access),
    new PortFilterResource(access),
    new ScriptResource(access),
    new EngineResource(access),
    new BackupResource(access),
    new NodeImageResource(access),
    new ClusterResource(access, importer),
    new NodeResource(access, new Duplicates(), importer),
    new ClaimResource(access.run),
    new StackResource(access, importer),
    new SchedulerResource(access),
  ];
  const wrap = (resource: AnyResource): AnyResource => {
    const wrapped = Object.assign(withOwnerCheck(withSharedFailures(resource, access, power), access), {
      stateEncoding: withConnectionLines(login.stateEncoding(resource.stateEncoding)),
    } satisfies Pick<AnyResource, 'stateEncoding'>);
    return resource.token === 'swarm:index:Node' ? withStoredManagers(wrapped, new StoredSwarms()) : wrapped;
  };
  return {
    name: 'swarm',
    version,
    schema: () => schema(version),
    progress: new Progress(),
    retired: ['swarm:index:AdvertiseAddress'],
    resources: (resources as unknown as AnyResource[]).map(wrap),
    functions: {
      [DECLARE_INTENT]: ({ intent }) => {
        access.firstContact.intent = JSON.parse(intent as string) as Intent;
      },
      'swarm:index:tellMachines': (args) => {
        const { machines, found } = args as unknown as ToldMachines;
        if (found) access.run.members ??= membersAmong(machines, found);
      },
    },
    configurationKeys: ['login'],
    configure: (variables, name) => {
      const notes = process.env[NOTES_VARIABLE];
      if (notes) access.run.failures.shareThrough(notes, name);
      importer.configure(variables);
      login.configure(variables);
    },
    close: () => access.close(),
  };
}

/**
 * Wraps a resource: records failures per machine, so that other resources don't wait for what can no longer happen
 * there; returns the last known state in a refresh if no manager works; and ignores failed removals if the machines are
 * deleted too.
 */
function withSharedFailures(resource: AnyResource, { run }: Access, power: PowerCheck): AnyResource {
  const note = async <T>(inputs: PropertyMap, work: Promise<T>): Promise<T> =>
    work.catch((error: unknown) => {
      run.failures.isRunEnding = true;
      const isRequired = (resource.isRequiredByOthers?.(inputs) ?? true) && !(error instanceof WaitAbandoned);
      if (typeof inputs.name === 'string' && isRequired) run.failures.record('machine', inputs.name, messageOf(error));
      throw error;
    });
  return Object.assign(Object.create(resource) as AnyResource, {
    create: (inputs, context) => note(inputs, resource.create(inputs, context)),
    update: (old, inputs, context) => note(inputs, resource.update(old, inputs, context)),
    read: async (old, context) => {
      const managers = managersOf(old);
      const isGivenUp = areMachinesDeleted(context.urn) || allowsLostManagers(context.urn);
      const isKnown = managers.length > 0 && Object.keys(old.outputs).length > 0 && !isGivenUp;
      // After a run that refused to change the managers, an engine's inputs name only the new ones, which may all be off.
      const own = resource.readsOwnMachine ? [old.inputs as unknown as MachineEndpoint] : [];
      if (isKnown && (await power.areAllOff([...managers, ...own], context))) {
        // Their addresses may have changed, or they may be replaced: the update of Preflight, which comes first, checks
        // this.
        return { ...old, outputs: resource.outputsWhenUnreachable?.(old) ?? old.outputs };
      }
      return resource.read(old, { ...context, isRefresh: true }).catch((error: unknown) => {
        const seen = lastKnownState(resource, error, old);
        context.warn(
          run.isFirstTime(messageOf(error)) ? `${messageOf(error)}\n  ${LAST_KNOWN_STATE}` : LAST_KNOWN_STATE,
        );
        return seen;
      });
    },
    delete: async (old, context) => {
      // Each layer of resources would wait for a quorum until its time is up.
      if (areMachinesDeleted(context.urn) && (await power.areMostOff(managersOf(old), context))) {
        if (run.isFirstTime(MANAGERS_OFF)) context.info(MANAGERS_OFF);
        return;
      }
      await resource.delete(old, context).catch((error: unknown) => {
        if (!areMachinesDeleted(context.urn) || context.signal.aborted) {
          run.failures.isRunEnding = true;
          throw error;
        }
        context.warn(run.isFirstTime(messageOf(error)) ? `${messageOf(error)}\n  ${SKIPPED}` : SKIPPED);
      });
    },
  } satisfies Pick<AnyResource, 'create' | 'update' | 'read' | 'delete'>);
}

function managersOf({ inputs }: { inputs: PropertyMap }): ManagerEndpoint[] {
  return withLogins(inputs as { managers?: ManagerEndpoint[] }).managers ?? [];
}

const MANAGERS_OFF = 'the managers are off, so stacks and nodes end with their machines';
const SKIPPED = 'skipped: its machines are being deleted too';
const LAST_KNOWN_STATE = 'showing the last known state';

/**
 * Returns the last known state if the swarm is locked or no manager can be reached. The refresh has to succeed then, as
 * the following update unlocks managers and starts engines. An imported resource has no last known state.
 */
function lastKnownState(
  resource: AnyResource,
  error: unknown,
  old: Existing<PropertyMap, PropertyMap>,
): Found<PropertyMap, PropertyMap> {
  const isUnreachable = isSwarmUnreachable(error);
  if ((!isUnreachable && !isSwarmLocked(error)) || Object.keys(old.outputs).length === 0) throw error;
  const outputs = isUnreachable ? resource.outputsWhenUnreachable?.(old) : resource.outputsWhenLocked?.(old);
  return { ...old, outputs: outputs ?? old.outputs };
}
