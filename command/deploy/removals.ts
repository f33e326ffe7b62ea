/** Finds the stacks, nodes and machines that a run of Pulumi removes, and describes what happens to their data. */
import { isHttpsStack } from '../../core/https/sites';
import { type StoredResource, HIDDEN } from '../../core/state/exported';
import { isSharedFiles } from '../../core/state/shared-files';
import { subjectOf } from '../../core/state/subject';
import { nameOf } from '../../core/state/urn';
import { type PropertyMap } from '../../core/state/values';
import { describeSwitch, keepingLine } from '../../core/swarm/data/volumes/switches';
import { compareNames } from '../../core/swarm/nodes';
import { align } from '../../core/text/columns';
import { type Planned, isChanged, type StepState } from '../project/pulumi/steps';
import { guestAmong, stacksAmong, nodesAmong } from '../stored';
import { switchesBetween } from './volume-switches';

/** What a run does to resources, by URN. */
export type RemovalsByUrn = ReadonlyMap<string, 'remove' | 'replace'>;

const STACK = 'swarm:index:Stack';
const NODE = 'swarm:index:Node';

/** Returns the resources that a previewed run deletes or replaces, without the nodes that are only renamed. */
export function removalsIn(planned: readonly Planned[]): RemovalsByUrn {
  const addressesOfNewNodes = new Set(
    planned.flatMap(({ action, after }) => (action === 'create' ? [existingAddress(after)] : [])),
  );
  const removals = new Map<string, 'remove' | 'replace'>();
  for (const { urn, action, deletesOld, before } of planned) {
    // A node is renamed if a new node gets its address. Pulumi deletes its resource, but its machine stays in the
    // swarm.
    const address = existingAddress(before);
    const isRenamed = address !== undefined && addressesOfNewNodes.has(address);
    // `deletesOld` without a replacement: the resource was replaced in an earlier run, or depends on one that is
    // replaced.
    if (action === 'replace') removals.set(urn, 'replace');
    else if (deletesOld || (action === 'delete' && !isRenamed)) removals.set(urn, 'remove');
  }
  return removals;
}

/**
 * Returns the address of a node on an existing machine. Undefined for other resources, for a machine that the program
 * creates (`isMade`), and for a secret address, as a preview shows all secrets as the same text.
 */
function existingAddress(state: StepState | undefined): unknown {
  if (state?.type !== NODE) return undefined;
  const { address, isMade } = state.inputs ?? {};
  if (isMade || address === HIDDEN) return undefined;
  return address;
}

/**
 * Describes the resources that a run removes, and the data that stays.
 * @param resources the whole state before the run
 * @param planned the preview of the run. Default: it deploys nothing
 * @returns undefined if no stack, node, machine or file system goes
 */
export function describeRemovals(
  resources: readonly StoredResource[],
  removals: RemovalsByUrn,
  planned: readonly Planned[] = [],
): string | undefined {
  const rows = resources.flatMap((resource) => {
    const action = removals.get(resource.urn);
    const cells = action && cellsOf(resource);
    return cells ? [['', action, ...cells]] : [];
  });
  if (rows.length === 0) return undefined;
  rows.sort((one, other) => compareNames(one.join(' '), other.join(' ')));
  const removed = resources.filter(({ urn }) => removals.has(urn));
  return [align(rows), ...whatStays(resources, removed), ...emptyVolumeLines(resources, removals, planned)].join('\n');
}

/** Warns of services that would get a new, empty volume, while their data stays behind in the old volume. */
function emptyVolumeLines(
  resources: readonly StoredResource[],
  removals: RemovalsByUrn,
  planned: readonly Planned[],
): string[] {
  const before = resources.filter(({ type }) => type === STACK);
  const changed = planned.filter(isChanged).flatMap(({ after: state }) => (state?.type === STACK ? [state] : []));
  const stacks = (all: readonly { inputs?: object }[]) =>
    all.map(({ inputs = {} }) => ({ inputs: inputs as PropertyMap }));
  const after = [...before.filter(({ urn }) => !removals.has(urn)), ...changed];
  return switchesBetween(stacks(before), stacks(after)).map(
    (one) => `But ${describeSwitch(one)}.\n  To keep the data, don’t agree, and ${keepingLine(one)}.`,
  );
}

/** Returns the name and the details of a resource for the list of removals; undefined if it isn't worth a row. */
function cellsOf(resource: StoredResource): string[] | undefined {
  const [stack] = stacksAmong([resource]);
  if (stack) return [`stack ${stack.name}`, `services: ${Object.keys(stack.model?.services ?? {}).join(', ')}`];
  const [node] = nodesAmong([resource]);
  if (node) return [`node ${node.name}`, `${node.role} at ${node.address}`];
  if (isSharedFiles(resource))
    return [
      'shared files',
      resource.retainOnDelete ? `stay in AWS as ${resource.id}` : 'deleted with all data in them',
    ];
  const machine = machineOf(resource);
  return machine === undefined ? undefined : [`machine ${machine}`, 'deleted with its disks and all volumes on them'];
}

/**
 * Returns the name of the machine that is deleted with this resource, if any. A `command:` resource without a `delete`
 * script only sets a machine up, and doesn't count.
 */
function machineOf({ urn, type, inputs = {} }: StoredResource): string | undefined {
  // `subjectOf` takes a lab machine whose name ends in `-ports` for `forwarded ports`. Real ones have no `delete`.
  const isOfMachine = ['machine', 'forwarded ports'].includes(subjectOf(urn).kind);
  const deletesNothing = type.startsWith('command:') && !('delete' in inputs);
  if (!isOfMachine || deletesNothing) return undefined;
  return nameOf(urn);
}

/** Returns a line each about volumes and backups that outlast the resources in `removed`. */
export function whatStays(resources: readonly StoredResource[], removed: readonly StoredResource[]): string[] {
  const guest = guestAmong(resources);
  // A guest's generated HTTPS stack is left out, as its volumes are those of the owner's proxies.
  const stacks = stacksAmong(removed).filter(({ name }) => !(guest && isHttpsStack(name)));
  const volumes = stacks.flatMap(({ name, model }) =>
    Object.entries(model?.volumes ?? {}).map(([key, one]) => one.name ?? (one.external ? key : `${name}_${key}`)),
  );
  const named = volumes.length > 0 ? `: ${[...new Set(volumes)].join(', ')}` : '.';
  if (guestAmong(removed)?.temporary)
    return [`It is temporary, so its built images and its volumes are deleted too${named}`];
  if (guest) return [`Volumes stay in the swarm of ${guest.owner}${named}`];
  const deletesMachines = removed.some((resource) => machineOf(resource) !== undefined);
  const hasBackups = resources.some(({ type }) => type === 'swarm:index:Backup');
  const backups = `Backups stay in their repository${deletesMachines ? ', unless it is on a deleted machine' : ''}.`;
  return [
    ...(deletesMachines ? [] : [`Volumes stay on their machines${named}`]),
    hasBackups ? backups : 'No backups are set up.',
  ];
}
