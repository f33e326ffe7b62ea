/** Decides what is removed with a guest's application. Whatever somebody else may need stays. */
import { repositoryOf } from '../../compose/image';
import { STACK_LABEL } from '../../compose/objects';
import type { ApiListedContainer, ApiListedImage, ApiNode, ApiService, ApiVolume } from '../../docker/types';
import { HTTPS_STACK } from '../../https/sites';
import { type GuestRecord, isSameApplication } from '../guests';
import { stackOf } from '../specs';
import type { DataRecord } from './record';
import { ANCHOR_LABEL } from './unnamed';
import { volumeMounts } from './volumes/local';
import { isLabelOfStack, isLabelOfVolume } from './volumes/marks';

/** The swarm after the removal of the application's services. */
export interface Remains {
  services: readonly ApiService[];
  guests: readonly GuestRecord[];
  dataRecords: readonly DataRecord[];
}

export interface Leftovers {
  /** The stacks that nobody runs or declares any more. */
  stacks: string[];
  /** The stacks whose volumes are deleted. */
  deletedStacks: string[];
  /** Names of the volumes that stay whatever their label is, as other stacks have them. */
  usedVolumes: string[];
  /** The repositories whose unused images are deleted. */
  repositories: readonly string[];
}

export function stacksEverOf({ stacks, formerStacks }: GuestRecord): string[] {
  return [...stacks, ...formerStacks];
}

export function leftoversOf(record: GuestRecord, { services, guests, dataRecords }: Remains): Leftovers {
  const others = guests.filter((other) => !isSameApplication(other, record));
  const taken = [...services.map(({ Spec }) => stackOf(Spec)), ...others.flatMap((other) => other.stacks)];
  const stacks = stacksEverOf(record).filter((stack) => !taken.includes(stack));
  if (!record.isTemporary) return { stacks, deletedStacks: [], usedVolumes: [], repositories: [] };
  // The volumes of a stack that another application has had may have that application's data.
  const deletedStacks = stacks.filter((stack) => !others.some(({ formerStacks }) => formerStacks.includes(stack)));
  const mounted = services.flatMap(({ Spec }) => volumeMounts(Spec)).map(({ volume }) => volume);
  const recorded = dataRecords.filter(({ stack }) => !stacks.includes(stack)).flatMap(({ entries }) => entries);
  const usedVolumes = [...mounted, ...recorded.map(({ source }) => source)];
  return { stacks, deletedStacks, usedVolumes, repositories: record.repositories };
}

/** True for a task of a deleted stack, and for the anchor of one of its unnamed volumes. */
export function isLeftContainer({ Labels }: ApiListedContainer, { deletedStacks }: Leftovers): boolean {
  return deletedStacks.some((stack) => Labels?.[STACK_LABEL] === stack || Labels?.[ANCHOR_LABEL] === stack);
}

export function isLeftVolume({ Name, Labels }: ApiVolume, { deletedStacks, usedVolumes }: Leftovers): boolean {
  // Docker labels a volume after the first service that mounts it, which may be that of a guest's routes.
  if (Name.startsWith(`${HTTPS_STACK}_`) || usedVolumes.includes(Name)) return false;
  return deletedStacks.some((stack) => Labels?.[STACK_LABEL] === stack);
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
 * Lists a node's labels for the pins and volumes of the deleted stacks. A name isn't proof enough, as `shop_next_db` may be
 * that of the stack `shop_next`.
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
