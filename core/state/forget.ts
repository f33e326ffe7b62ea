/** Removes lost machines from an environment's state, so that the next `up` sets up new ones. */
import { type StoredResource } from './exported';

/** Keys that machines and users log in with are as good for new machines. So is the digest of a promoted image. */
const KEPT = new Set(['swarm:index:KeyPair', 'swarm:index:PromotedImage']);

/**
 * What was done on machines. Commands and resources of this provider adopt what still exists when they are created again;
 * machines of a cloud are found by a refresh.
 */
function isOnMachine({ type, custom }: StoredResource): boolean {
  return custom !== false && /^(swarm:index|command|docker|docker-build):/.test(type) && !KEPT.has(type);
}

/** Returns the other resources, without references to those that were left out. */
export function withoutMachines<Kept extends StoredResource>(resources: readonly Kept[]): Kept[] {
  const gone = new Set(resources.filter(isOnMachine).map(({ urn }) => urn));
  const left = (urns: readonly string[]): string[] => urns.filter((urn) => !gone.has(urn));
  return resources
    .filter(({ urn }) => !gone.has(urn))
    .map((resource) => {
      const { dependencies, propertyDependencies, deletedWith, replaceWith, ...rest } = resource;
      const properties = Object.entries(propertyDependencies ?? {}).map(([name, urns]) => [name, urns && left(urns)]);
      return {
        ...rest,
        ...(dependencies && { dependencies: left(dependencies) }),
        ...(propertyDependencies && { propertyDependencies: Object.fromEntries(properties) as object }),
        ...(deletedWith !== undefined && !gone.has(deletedWith) && { deletedWith }),
        ...(replaceWith && { replaceWith: left(replaceWith) }),
      } as Kept;
    });
}
