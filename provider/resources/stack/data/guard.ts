/** Applies the guard for data (operations/data/guard.ts) to the deployment and the removal of a stack. */
import type { ServiceSpec } from '../../../../core/docker/types';
import { withFix } from '../../../../core/errors';
import { environmentOf } from '../../../../core/state/urn';
import { upCommand } from '../../../../core/swarm/data/agreement';
import { optOutHint, placeText } from '../../../../core/swarm/data/describe';
import { placeOfMount } from '../../../../core/swarm/data/image-volumes';
import type { Inventory } from '../../../../core/swarm/data/inventory';
import { copiesOf } from '../../../../core/swarm/data/places';
import type { DataRecord } from '../../../../core/swarm/data/record';
import { isUnnamed } from '../../../../core/swarm/data/unnamed';
import { keptMounts } from '../../../../core/swarm/data/volumes/kept-mounts';
import { mounts, policyOf } from '../../../../core/swarm/data/volumes/local';
import { nodesText } from '../../../../core/swarm/data/volumes/location';
import { outlineOf, volumesIn } from '../../../../core/swarm/data/volumes/outline';
import { isReady, isStaleJoin } from '../../../../core/swarm/nodes';
import { touchesTasks } from '../../../../core/swarm/releases/touched';
import { serviceNamed } from '../../../../core/swarm/snapshot';
import { nearest } from '../../../../core/text/suggest';
import type { Logins } from '../../../../operations/access/registry-logins';
import { type StackView, viewStack } from '../../../../operations/access/services';
import { DataGuard, type AttemptedChange, type DescribedLoss, refuseLosses } from '../../../../operations/data/guard';
import { type DataAccess, NodeReader } from '../../../../operations/data/reader';
import { readRecords, storeRecord } from '../../../../operations/data/record';
import { dataFindings } from '../../../../operations/health/workloads/data';
import { viewServices } from '../../../../operations/services/view';
import type { OperationContext } from '../../../protocol/resource';
import type { RunParts } from '../../../run/run';
import type { Deployment } from '../deployment';
import { isChanged, isConnected } from '../networks';

export function attemptedChange(stack: string, step: string, environment: string): AttemptedChange {
  return { machine: `stack ${stack}`, step, command: upCommand(environment) };
}

/**
 * Returns the swarm's record of a stack, or else the state's, with the policies of this run.
 * @param predecessors services of other stacks whose volumes the stack gets. Default: none
 */
export async function currentRecord(
  stored: DataRecord,
  { onManager }: DataAccess,
  signal: AbortSignal,
  predecessors: readonly string[] = [],
): Promise<DataRecord> {
  const records = await readRecords(onManager, signal);
  const own = records.get(stored.stack)?.entries;
  const ofState = stored.entries.filter(({ service }) => !own || !service.startsWith(`${stored.stack}_`));
  const inherited = [...records.values()].flatMap(({ entries }) =>
    entries.filter(({ service }) => predecessors.includes(service)),
  );
  return { ...stored, entries: [...(own ?? []), ...ofState, ...inherited] };
}

interface Release {
  specs: readonly ServiceSpec[];
  before: StackView;
  logins: Logins;
  /** Names of the services that are restarted without a change. */
  forced: readonly string[];
}

/** @throws DataRefusal if a service would start without its data */
export async function checkDeployment(
  deployment: Deployment,
  { specs, before, logins, forced }: Release,
  run: RunParts<'stacks'>,
  access: DataAccess,
  context: OperationContext,
): Promise<DataGuard> {
  const { name, model, predecessors = [] } = deployment;
  const { environment, onManager } = access;
  const [record, { networks, networkNames }] = await Promise.all([
    currentRecord(deployment.data, access, context.signal, predecessors),
    onManager(({ api }) => viewServices(api, name, context.signal)),
  ]);
  const replaced = networks.filter((network) => isChanged(network, deployment));
  const names = [...specs, ...before.services.map(({ Spec }) => Spec)].map(({ Name }) => Name);
  // A service may have been removed by hand before it left the compose file.
  const touched = [...names, ...record.entries.map(({ service }) => service)].filter((service) => {
    const [running, spec] = [serviceNamed(service, before), specs.find(({ Name }) => Name === service)];
    if (!running || !spec || forced.includes(service)) return true;
    return (
      replaced.some((network) => isConnected(running, network)) || touchesTasks(running, spec, networkNames, before)
    );
  });
  const declared = Object.values(outlineOf(name, model) ?? {}).flatMap((service) => service.mounts ?? []);
  const keys = new Map(declared.map(({ volume, key }) => [volume, key]));
  context.reveal?.([...keys.values()]);
  const attempted = attemptedChange(name, 'deploying it (no service was changed)', environment);
  const guard = await DataGuard.check(
    { record, snapshot: before, specs, touched: new Set(touched), logins, keys, attempted },
    access,
    context,
  );
  // Another stack of this run may be about to create the volume.
  const elsewhere = Object.entries(run.stacks.outlinesSoFar).flatMap(([stack, outline]) =>
    stack === name ? [] : volumesIn(outline),
  );
  const external = declared.filter(({ key, volume }) => model.volumes[key]?.external && !elsewhere.includes(volume));
  refuseLosses(
    await missingVolumes(
      external.map(({ volume }) => volume),
      guard.inventory,
      access,
      context,
    ),
    attempted,
    environment,
    context,
  );
  await guard.addDigests();
  await guard.addPredecessors(predecessors);
  announceMounts(guard, context);
  return guard;
}

/** Finds the external volumes that are new to the stack, and that no node has. Docker would create them empty. */
async function missingVolumes(
  external: readonly string[],
  { services, nodes, record }: Inventory,
  access: DataAccess,
  { signal }: OperationContext,
): Promise<DescribedLoss[]> {
  const added = [...new Set(external)].filter(
    (volume) =>
      policyOf(volume, record.policies) !== 'disposable' && !services.some(({ Spec }) => mounts(Spec, volume)),
  );
  if (added.length === 0) return [];
  const reader = new NodeReader(access.machineOf, signal);
  await reader.readDisks(nodes, []);
  const disks = [...reader.disks.values()];
  // A program without nodes has no login for the workers.
  if (nodes.some((node) => isReady(node) && !reader.disks.has(node.ID))) return [];
  const down = nodes.filter((node) => !isReady(node) && !isStaleJoin(node));
  const known = disks.flatMap(({ volumes }) => volumes.map(({ Name }) => Name)).filter((name) => !isUnnamed(name));
  return added
    .filter((volume) => disks.every((disk) => copiesOf(volume, disk).length === 0))
    .map((volume) => {
      const meant = nearest(volume, known);
      const doubt = down.length > 0 ? `; the volumes on ${nodesText(down)} could not be checked` : '';
      return {
        cause: `no node has the external volume ${volume}${doubt}${meant ? `; the nearest name is ${meant}` : ''}`,
        fix: 'correct its name, create it on a node, or remove `external`',
        sources: [volume],
      };
    });
}

function announceMounts({ plan, inventory }: DataGuard, context: OperationContext): void {
  for (const spec of plan.specs.filter(({ Name }) => !serviceNamed(Name, inventory))) {
    for (const mount of keptMounts(spec)) {
      const place = placeOfMount(spec, mount);
      if (!place) continue;
      const hint = optOutHint({ ...place, service: spec.Name, path: mount.Target }, inventory.record.stack);
      context.info(`${spec.Name} keeps its data at ${mount.Target} in ${placeText(place)}${hint}`);
    }
  }
}

/** Says what `status` would say about the data, as plain Pulumi has no verdict. */
export function reportData(inventory: Inventory, context: OperationContext): void {
  // The command's screen ends with these findings.
  if (context.report) return;
  for (const { severity, message, fix = '' } of dataFindings(environmentOf(context.urn), inventory))
    context[severity === 'advice' ? 'info' : 'warn'](withFix(message, fix));
}

/** Moves the files of unnamed volumes to named ones, which outlast the stack, and removes its record. */
export async function secureBeforeRemoval(
  stored: DataRecord,
  access: DataAccess,
  isDestroy: boolean,
  context: OperationContext,
): Promise<void> {
  const { stack } = stored;
  const { environment, onManager } = access;
  const { signal } = context;
  const [record, snapshot] = await Promise.all([
    currentRecord(stored, access, signal),
    onManager(({ api }) => viewStack(api, stack, signal)),
  ]);
  const touched = new Set(snapshot.services.map(({ Spec }) => Spec.Name));
  const attempted = isDestroy ? undefined : attemptedChange(stack, 'removing it (it keeps running)', environment);
  const guard = await DataGuard.check({ record, snapshot, specs: [], touched, attempted }, access, context);
  if (await guard.secure({ leavesStopped: true })) await guard.writeRecord();
  await storeRecord(stack, undefined, onManager, signal);
}
