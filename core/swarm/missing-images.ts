/**
 * Keeps tasks off a node that lacks a built image, as when the node was down while the image was copied. Such an image
 * is in no registry, so the node can't pull it. The node gets a label such as `pulumi-swarm.lacks.shop-web_3f2a90c`,
 * and the services with that image get a constraint against the label. When the node receives the image, only the label
 * is removed: no service changes, and no task restarts.
 */
import { basename } from 'node:path';
import { normalImage, repositoryOf } from '../compose/image';
import type { ApiNode, ServiceSpec } from '../docker/types';
import { NO_REGISTRY } from '../registries';

const PREFIX = 'pulumi-swarm.lacks.';

/** Returns the label of the nodes that lack an image. */
export function missingImageLabel(image: string): string {
  // Constraints allow no other characters.
  return `${PREFIX}${shortImage(image).replace(/[^\w.-]/g, '_')}`;
}

/** Returns `shop-web:3f2a90c` for `localhost:0/shop-web:3f2a90c`. */
export function shortImage(image: string): string {
  return normalImage(image).replace(`${NO_REGISTRY}/`, '');
}

/** Returns `shop-web` for `localhost:0/shop-web:3f2a90c`. */
export function shortName(image: string): string {
  return basename(repositoryOf(image));
}

export function isMissingImageLabel(key: string): boolean {
  return key.startsWith(PREFIX);
}

export function isMissingImageConstraint(constraint: string): boolean {
  return constraint.startsWith(`node.labels.${PREFIX}`);
}

/** True if a node is known to lack an image. */
export function lacksImage(node: ApiNode, image: string): boolean {
  return node.Spec.Labels?.[missingImageLabel(image)] !== undefined;
}

/** Returns the nodes as they are once those with these ids are labelled as lacking an image. */
export function withImageMissing(nodes: readonly ApiNode[], image: string, nodeIds: readonly string[]): ApiNode[] {
  return nodes.map((node) => {
    if (!nodeIds.includes(node.ID)) return node;
    return { ...node, Spec: { ...node.Spec, Labels: { ...node.Spec.Labels, [missingImageLabel(image)]: 'true' } } };
  });
}

/** True if a node is known to lack the image of a service. */
export function lacksImageOf(node: ApiNode, spec: ServiceSpec): boolean {
  return lacksImage(node, spec.TaskTemplate.ContainerSpec?.Image ?? '');
}

/** Returns the spec with the constraint if one of the nodes lacks its image, and else without. */
export function avoidingMissingImage(spec: ServiceSpec, nodes: readonly ApiNode[]): ServiceSpec {
  const { Placement } = spec.TaskTemplate;
  const declared = Placement?.Constraints ?? [];
  const added = nodes.some((node) => lacksImageOf(node, spec)) ? [`node.labels.${labelFor(spec)}!=true`] : [];
  if (added.length === 0 && !declared.some(isMissingImageConstraint)) return spec;
  const Constraints = [...declared.filter((constraint) => !isMissingImageConstraint(constraint)), ...added];
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement: { ...Placement, Constraints } } };
}

export function withoutMissingImageConstraint(spec: ServiceSpec): ServiceSpec {
  return avoidingMissingImage(spec, []);
}

function labelFor({ TaskTemplate }: ServiceSpec): string {
  return missingImageLabel(TaskTemplate.ContainerSpec?.Image ?? '');
}
