/**
 * Removes lost machines from an environment's state, so that the next `up` sets up new ones. `restore` does this before
 * it rebuilds a swarm from backups.
 */
import { type StoredResource } from './exported';

/** Types that stay in the state: key pairs and the digests of promoted images are still valid for new machines. */
const KEPT = new Set(['swarm:index:KeyPair', 'swarm:index:PromotedImage']);

/**
 * True for a resource that stands for work done on a machine: one of the providers `swarm`, `command`, `docker` or
 * `docker-build`. Forgetting it is safe, as commands and this provider's resources adopt what still exists when they
 * are created again. The machines of a cloud stay in the state, as a refresh finds out whether they exist.
 */
function isOnMachine({ type, custom }: StoredResource): boolean {
  return custom !== false && /^(swarm:index|command|docker|docker-build):/.test(type) && !KEPT.has(type);
}

/** Returns the resources that stay, without their references to the removed resources. */
export function withoutMachines<Kept extends StoredResource>(resources: readonly Kept[]): Kept[] {
  const removed = new Set(resources.filter(isOnMachine).map(({ urn }) => urn));
  const remaining = (urns: readonly string[]): string[] => urns.filter((urn) => !removed.has(urn));
  return resources
    .filter(({ urn }) => !removed.has(urn))
    .map((resource) => {
      const { dependencies, propertyDependencies, deletedWith, replaceWith, ...rest } = resource;
      const properties = Object.entries(propertyDependencies ?? {}).map(([name, urns]) => [
        name,
        urns && remaining(urns),
      ]);
      return {
        ...rest,
        ...(dependencies && { dependencies: remaining(dependencies) }),
        ...(propertyDependencies && { propertyDependencies: Object.fromEntries(properties) as object }),
        ...(deletedWith !== undefined && !removed.has(deletedWith) && { deletedWith }),
        ...(replaceWith && { replaceWith: remaining(replaceWith) }),
      } as Kept;
    });
}
