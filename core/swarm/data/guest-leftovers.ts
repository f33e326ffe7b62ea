/**
 * Decides what is cleaned up on the nodes after the services of a guest's application were removed. Volumes and images
 * are only deleted for a temporary application, and whatever another stack or application may need stays.
 */
import { repositoryOf } from '../../compose/image';
import { STACK_LABEL } from '../../compose/objects';
import type { ApiListedContainer, ApiListedImage, ApiNode, ApiService, ApiVolume } from '../../docker/types';
import { HTTPS_STACK } from '../../https/sites';
import { type GuestRecord, isSameApplication, stacksEverOf } from '../guests';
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
  /** Names of the volumes that other stacks mount or have recorded. They stay even with a deleted stack's label. */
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
  if (!record.isTemporary) return { stacks, deletedStacks: [], usedVolumes: [], repositories: [] };
  // A stack keeps its volumes if another application has had a stack of that name, as they may have its data.
  const deletedStacks = stacks.filter(
    (stack) => !otherApplications.some(({ formerStacks }) => formerStacks.includes(stack)),
  );
  const mounted = services.flatMap(({ Spec }) => volumeMounts(Spec)).map(({ volume }) => volume);
  const recorded = dataRecords.filter(({ stack }) => !stacks.includes(stack)).flatMap(({ entries }) => entries);
  const usedVolumes = [...mounted, ...recorded.map(({ source }) => source)];
  return { stacks, deletedStacks, usedVolumes, repositories: record.repositories };
}

/**
 * True for a container to remove: a task of a deleted stack, or an "anchor" of that stack, which never runs and only
 * keeps an unnamed volume in use.
 */
export function isLeftContainer({ Labels }: ApiListedContainer, { deletedStacks }: Leftovers): boolean {
  return deletedStacks.some((stack) => Labels?.[STACK_LABEL] === stack || Labels?.[ANCHOR_LABEL] === stack);
}

/** True for a volume to remove: it has the label of a deleted stack, and no other stack uses it. */
export function isLeftVolume({ Name, Labels }: ApiVolume, { deletedStacks, usedVolumes }: Leftovers): boolean {
  // The volumes of the HTTPS proxies always stay. One may have a guest's label, as Docker labels a volume after the
  // first service that mounts it, and the service for a guest's routes mounts them too.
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
