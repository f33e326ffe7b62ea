/** The file system of `machines.sharedFiles` in a state. Pulumi retains it, so only `down` and the user delete it. */
import { type StoredResource } from './exported';

const PARENT = 'swarm:machines:AwsSharedFiles';

export function isSharedFiles({ urn }: StoredResource): boolean {
  return urn.includes(`${PARENT}$aws:efs/fileSystem:FileSystem::`);
}

export function regionOf({ outputs }: StoredResource): string | undefined {
  const { arn }: { arn?: string } = outputs ?? {};
  return arn?.split(':')[3];
}

/** Returns the command that deletes the file system, once it has left the environment. */
export function deletionCommand(files: StoredResource): string {
  return `aws efs delete-file-system --region ${regionOf(files)} --file-system-id ${files.id}`;
}

/**
 * Returns the resources with file systems that a destroy deletes. Where a program retains the whole environment, the
 * mount targets are retained too, and the file system stays with them.
 */
export function withDeletableFiles(resources: readonly StoredResource[]): StoredResource[] {
  const retainsSibling = (files: StoredResource): boolean =>
    resources.some((other) => other.parent === files.parent && other.retainOnDelete && !isSharedFiles(other));
  return resources.map((resource) => {
    const isHeldByUs = resource.retainOnDelete && isSharedFiles(resource) && !retainsSibling(resource);
    return isHeldByUs ? { ...resource, retainOnDelete: false } : resource;
  });
}
