/**
 * Decides what is cleaned up on the nodes after the services of a guest's application were removed. Only a temporary
 * application loses volumes and images: the volumes that it has created (./volume-holders.ts), and the images that it has
 * had built. Whatever another stack or application may need stays.
 */
import { repositoryOf } from '../../compose/image';
import { STACK_LABEL } from '../../compose/objects';
import type { ApiListedContainer, ApiListedImage, ApiNode, ApiService, ApiVolume } from '../../docker/types';
import { type GuestRecord, isSameApplication, stacksEverOf } from '../guests';
import { stackOf } from '../specs';
import type { DataRecord } from './record';
import { ANCHOR_LABEL } from './unnamed';
import { isCreatedBy } from './volume-holders';
import { volumeMounts } from './volumes/local';
import { isLabelOfStack, isLabelOfVolume } from './volumes/marks';

/** The swarm after the removal of the application's services. */
export interface Remains {
  services: readonly ApiService[];
  guests: readonly GuestRecord[];
  dataRecords: readonly DataRecord[];
}

export interface Leftovers {
  record: GuestRecord;
  /** The stacks that nobody runs or declares any more. */
  stacks: string[];
  /** The stacks whose volumes are deleted. */
  deletedStacks: string[];
  /** Names of the volumes that other stacks mount or have recorded. They stay whoever has created them. */
  usedVolumes: string[];
  /** The repositories whose unused images are deleted. */
  repositories: readonly string[];
}

/** Decides what may be deleted. @param record the record of the removed application */
export function leftoversOf(record: GuestRecord, { services, guests, dataRecords }: Remains): Leftovers {
  const otherApplications = guests.filter((other) => !isSameApplication(other, record));
  const stacksInUse = [
    ...services.map(({ Spec }) => stackOf(Spec)),
    ...otherApplications.flatMap((other) => other.stacks),
  ];
  const stacks = stacksEverOf(record).filter((stack) => !stacksInUse.includes(stack));
  if (!record.isTemporary) return { record, stacks, deletedStacks: [], usedVolumes: [], repositories: [] };
  // A stack keeps its volumes if another application has had a stack of that name, as they may have its data.
  const deletedStacks = stacks.filter(
    (stack) => !otherApplications.some(({ formerStacks }) => formerStacks.includes(stack)),
  );
  const mounted = services.flatMap(({ Spec }) => volumeMounts(Spec)).map(({ volume }) => volume);
  const recorded = dataRecords.filter(({ stack }) => !stacks.includes(stack)).flatMap(({ entries }) => entries);
  const usedVolumes = [...mounted, ...recorded.map(({ source }) => source)];
  return { record, stacks, deletedStacks, usedVolumes, repositories: record.repositories };
}

/**
 * True for a container to remove: a task of a deleted stack, or an "anchor" of that stack, which never runs and only
 * keeps an unnamed volume in use.
 */
export function isLeftContainer({ Labels }: ApiListedContainer, { deletedStacks }: Leftovers): boolean {
  return deletedStacks.some((stack) => Labels?.[STACK_LABEL] === stack || Labels?.[ANCHOR_LABEL] === stack);
}

/** True for a volume to remove: the application has created it for a deleted stack, and no other stack uses it. */
export function isLeftVolume(volume: ApiVolume, { record, deletedStacks, usedVolumes }: Leftovers): boolean {
  if (!isCreatedBy(volume, record) || usedVolumes.includes(volume.Name)) return false;
  return deletedStacks.includes(stackOf(volume) ?? '');
}

/** Lists the tags to remove from a node. @param needed the images of all services and kept releases */
export function leftImages(
  images: readonly ApiListedImage[],
  { repositories }: Leftovers,
  needed: readonly string[],
): string[] {
  const tags = images.flatMap(({ RepoTags }) => RepoTags ?? []);
  return tags.filter((tag) => repositories.includes(repositoryOf(tag)) && !needed.includes(tag));
}

/**
 * Lists the labels to remove from a node: those for the pins and volumes of the deleted stacks. A label stays if its
 * volume stays, or if a constraint names it. Its name alone proves too little: `shop_next_db` may belong to the stack
 * `shop`, or to `shop_next`.
 * @param kept names of the volumes that stay on the node
 */
export function leftLabels(
  node: ApiNode,
  { deletedStacks, usedVolumes }: Leftovers,
  kept: readonly string[],
  services: readonly ApiService[],
): string[] {
  const constraints = services.flatMap(({ Spec }) => Spec.TaskTemplate.Placement?.Constraints ?? []);
  const isNeeded = (key: string): boolean =>
    [...kept, ...usedVolumes].some((volume) => isLabelOfVolume(key, volume)) ||
    constraints.some((constraint) => constraint.includes(key));
  return Object.keys(node.Spec.Labels ?? {}).filter(
    (key) => deletedStacks.some((stack) => isLabelOfStack(key, stack)) && !isNeeded(key),
  );
}
