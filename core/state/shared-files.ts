/**
 * Finds the EFS file system of `machines.sharedFiles` on AWS in a state. It has `retainOnDelete`, so Pulumi never
 * deletes it by itself: only the command `down` and the user do.
 */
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
 * Clears `retainOnDelete` of the file systems, so that the destroy of `down` deletes them. A file system stays retained
 * if a sibling such as a mount target is retained too, as when a program retains the whole environment.
 */
export function withDeletableFiles(resources: readonly StoredResource[]): StoredResource[] {
  const retainsSibling = (files: StoredResource): boolean =>
    resources.some((other) => other.parent === files.parent && other.retainOnDelete && !isSharedFiles(other));
  return resources.map((resource) => {
    const mayBeDeleted = resource.retainOnDelete && isSharedFiles(resource) && !retainsSibling(resource);
    return mayBeDeleted ? { ...resource, retainOnDelete: false } : resource;
  });
}
