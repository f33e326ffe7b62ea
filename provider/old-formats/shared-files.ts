/**
 * Protects the shared file system on AWS (`sharedFiles`) of an environment that a release up to 0.5.0 has deployed. Its
 * resource in the state lacks `retainOnDelete`, so Pulumi would delete it with all its data when it leaves the
 * environment file. One `up` that still has the file system stores that option. Called by run/check-edit.ts.
 */
import { withFix } from '../../core/errors';
import { type StoredResource } from '../../core/state/exported';
import { regionOf } from '../../core/state/shared-files';

/**
 * Returns the message that refuses the edit; undefined if Pulumi will retain the file system.
 * @param files the file system that the edit takes out of the environment
 */
export function deletionRefusal(files: StoredResource): string | undefined {
  if (files.retainOnDelete) return undefined;
  return withFix(
    `this edit would delete the shared files (${files.id}) with all their data; nothing was changed`,
    `run \`up\` once with \`sharedFiles: true\` and \`region: ${regionOf(files)}\` under \`machines\`; after that, the edit keeps them`,
  );
}
