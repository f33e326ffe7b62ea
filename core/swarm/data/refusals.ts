/** Decides whether a change may go on, given what it means for the data of its services. */
import { type Agreements } from '../../agreements';
import { type FailureParts, type Step } from '../../errors';
import { nearest } from '../../text/suggest';
import { type Cause, joinCauses } from '../cause';
import { isReady, isStaleJoin } from '../nodes';
import { describeLoss, optOutHint } from './describe';
import type { Inventory } from './inventory';
import type { Loss } from './judge';
import { copiesOf, type Disks } from './places';
import type { DataPlan } from './plan';
import type { InheritedVolume } from './undecided';
import { isUnnamed } from './unnamed';
import { mounts, policyOf } from './volumes/local';
import { nodesText } from './volumes/location';

/** The attempted change, as a refusal names it. */
export interface AttemptedChange extends Step {
  /** The command to repeat with the agreement. */
  command: string;
  /** Replaces the fixes that ask for an edit of the compose file. Default: none. */
  withoutEdit?: string;
}

export interface DescribedLoss extends Cause {
  /** The volumes and folders that an agreement has to name. */
  sources: readonly string[];
  /** The volume that a restore or a move could bring back. Default: none. */
  missingVolume?: string;
}

/** A line for the user. */
export interface Notice {
  level: 'info' | 'warn';
  text: string;
}

export interface Ruling {
  /** Absent if the change may go on. */
  refusal?: FailureParts;
  notices: Notice[];
}

/** What was read about the data of a stack, and what a change means for it. */
export interface StackData {
  inventory: Inventory;
  plan: DataPlan;
  /** The key of each volume in the compose file, by its name on the swarm. Default: unknown. */
  keys?: ReadonlyMap<string, string>;
  /** Why a service with data can't get its next image. Default: all can. */
  pullFailure?: Cause;
  /** Who else holds a volume of a starting service, or writes to its files. Default: nobody. */
  otherUsers?: Cause;
  /** The kept volumes that would hide files of a new image. Default: none. */
  hiddenFiles?: readonly InheritedVolume[];
}

/** @param attempted undefined for work that must go on in any case, as a shutdown or a restore */
export function ruleOnData(data: StackData, attempted: AttemptedChange | undefined, agreements: Agreements): Ruling {
  const { inventory, plan, keys = new Map<string, string>(), pullFailure, otherUsers } = data;
  const describe = (loss: Loss): DescribedLoss => {
    const { cause, fix } = describeLoss(loss, inventory, agreements.environment, keys);
    const keeping = loss.reason === 'mount' ? (attempted?.withoutEdit ?? fix) : fix;
    const { kind, source } = loss.entry;
    // Otherwise the data is missing from the disks.
    const isLeftBehind = 'nodes' in loss;
    return {
      cause,
      fix: keeping + optOutHint(loss.entry, inventory.record.stack),
      sources: [source],
      missingVolume: kind === 'volume' && !isLeftBehind ? source : undefined,
    };
  };
  if (!attempted) return { notices: [] };
  if (otherUsers) return { refusal: { ...attempted, ...otherUsers }, notices: [] };
  if (pullFailure) return { refusal: { ...attempted, ...pullFailure }, notices: [] };
  const { losses } = plan;
  const ruling = ruleOnLosses(losses.map(describe), attempted, agreements);
  if (ruling.refusal) return ruling;
  const emptied = losses
    .filter(({ entry, reason }) => entry.kind === 'volume' && ['missing', 'replaced'].includes(reason))
    .map(({ entry }): Notice => ({
      level: 'info',
      text: `the volume ${entry.source} is new: ${entry.service} starts without its earlier files`,
    }));
  return { notices: [...ruling.notices, ...emptied] };
}

/** Refuses the losses to which the user hasn't agreed. */
export function ruleOnLosses(
  losses: readonly DescribedLoss[],
  { command, subject, step, outcome }: AttemptedChange,
  agreements: Agreements,
): Ruling {
  if (losses.length === 0) return { notices: [] };
  const refused = losses.filter(({ sources }) => !sources.every((source) => agreements.allowsStartWithout(source)));
  if (refused.length === 0)
    return { notices: [{ level: 'warn', text: `continuing as requested: ${joinCauses(losses).cause}` }] };
  const sources = refused.flatMap((loss) => loss.sources);
  const missingVolumes = refused.flatMap((loss) => loss.missingVolume ?? []);
  const { cause, fix } = joinCauses(refused);
  const agreement = `to start empty: ${agreements.commandWith('SWARM_ALLOW_EMPTY_VOLUMES', command, sources)}`;
  return { refusal: { subject, step, outcome, cause, fix: `${fix}; ${agreement}`, missingVolumes }, notices: [] };
}

/** Returns those of a stack's external volumes that none of its services mounts yet, and that may have data. */
export function newExternalVolumes(external: readonly string[], { services, record }: Inventory): string[] {
  return [...new Set(external)].filter(
    (volume) =>
      policyOf(volume, record.policies) !== 'disposable' && !services.some(({ Spec }) => mounts(Spec, volume)),
  );
}

/** Finds the external volumes that no node has. Docker would create them empty. */
export function missingVolumes(volumes: readonly string[], { nodes }: Inventory, disks: Disks): DescribedLoss[] {
  // Nothing is reported if a Ready node wasn't read, as it may have the volumes. That is normal for a program that
  // declares no nodes, and so has no login for the workers.
  if (nodes.some((node) => isReady(node) && !disks.has(node.ID))) return [];
  const down = nodes.filter((node) => !isReady(node) && !isStaleJoin(node));
  const known = [...disks.values()]
    .flatMap((disk) => disk.volumes.map(({ Name }) => Name))
    .filter((name) => !isUnnamed(name));
  return volumes
    .filter((volume) => [...disks.values()].every((disk) => copiesOf(volume, disk).length === 0))
    .map((volume) => {
      const causes = [`no node has the external volume ${volume}`];
      if (down.length > 0) causes.push(`the volumes on ${nodesText(down)} could not be checked`);
      const meant = nearest(volume, known);
      if (meant) causes.push(`the nearest name is ${meant}`);
      const fix = 'correct its name, create it on a node, or remove `external`';
      return { cause: causes.join('; '), fix, sources: [volume] };
    });
}
