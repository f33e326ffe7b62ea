/** Runs the backup program of a release, with real restic, on the volumes that n1 has in a recorded environment. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { type BackupInputs } from '../../../core/settings/values';
import { quote } from '../../../core/ssh/shell';
import type * as settings from '../../../provider/resources/backup/settings';
import { BackupRoot, VOLUME } from '../hosts/backup-root';
import { backupArchiveOf, propertiesOf, readReleased } from './fixtures';

/** @param checkout folder with the sources of the release */
export async function recordBackup(release: string, name: string, checkout: string): Promise<void> {
  const { backupPart } = (await import(
    path.join(checkout, 'provider/resources/backup/settings.ts')
  )) as typeof settings;
  const { state, swarm, files } = readReleased(release, name);
  const root = new BackupRoot();
  // There is no state of a swarm to save.
  root.becomeWorker();
  root.shell(`rm -r ${VOLUME}`);
  for (const [file, text] of Object.entries(files?.n1 ?? {})) {
    root.shell(`mkdir -p ${quote(path.dirname(file))}; printf %s ${quote(text)} >${quote(file)}`);
  }
  for (const { Name, TaskTemplate } of swarm.services.map(({ Spec }) => Spec)) {
    const { Image, Mounts = [] } = TaskTemplate.ContainerSpec ?? {};
    for (const { Source } of Mounts.filter(({ Type }) => Type === 'volume')) {
      root.shell(`cd /var/lib/docker; echo ${Name}.1.${'t'.repeat(25)} >volumes/${Source}/user
        echo '${Name}=${Image} ${Source}' >>mounts`);
    }
  }
  const stored = propertiesOf(state, 'swarm:index:Backup', 'n1', 'inputs') as unknown as BackupInputs;
  const inputs = { ...stored, repository: '/var/lib/repository' };
  const { status, stderr } = root.apply(...backupPart(inputs).setupScripts);
  if (status !== 0) throw new Error(stderr);
  console.log(root.shell('swarm-backup run; tar --create --gzip --file=$LOG/archive --directory=/var/lib repository'));
  fs.copyFileSync(path.join(root.folder, 'archive'), backupArchiveOf(release, name));
  root.remove();
}
