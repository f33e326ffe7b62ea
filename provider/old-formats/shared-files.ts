/** Up to 0.5.0, the state didn't tell Pulumi to retain the shared files on AWS. It learns that from a run that still has them. */
import { withFix } from '../../core/errors';
import { type StoredResource } from '../../core/state/exported';
import { regionOf } from '../../core/state/shared-files';

/** @param files a file system that the run takes out of the environment @returns undefined if Pulumi will retain it */
export function deletionRefusal(files: StoredResource): string | undefined {
  if (files.retainOnDelete) return undefined;
  return withFix(
    `this edit would delete the shared files (${files.id}) with all their data; nothing was changed`,
    `run \`up\` once with \`sharedFiles: true\` and \`region: ${regionOf(files)}\` under \`machines\`; after that, the edit keeps them`,
  );
}
