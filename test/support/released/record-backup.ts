/**
 * Runs the backup program of a release, with real restic, on the files that n1 has in a recorded environment. The first
 * backup succeeds. The second can't read a file of the volume `<name>_data`, so it rejects that snapshot.
 */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { type BackupInputs } from '../../../core/settings/values';
import { quote } from '../../../core/ssh/shell';
import type * as repository from '../../../provider/resources/backup/repository';
import type * as settings from '../../../provider/resources/backup/settings';
import { BackupRoot, VOLUME } from '../hosts/backup-root';
import { backupArchiveOf, propertiesOf, readReleased, type SimulatedEnvironment } from './fixtures';

const VOLUMES = '/var/lib/docker/volumes';

/** Runs a program as a root who needs the permission to read a file. */
const WITHOUT_OVERRIDE = 'setpriv --inh-caps=-all --bounding-set=-dac_override,-dac_read_search';

/** @param checkout folder with the sources of the release */
export async function recordBackup(release: string, name: string, checkout: string): Promise<void> {
  const sources = path.join(checkout, 'provider/resources/backup');
  const { backupPart, trySettings } = (await import(path.join(sources, 'settings.ts'))) as typeof settings;
  const { RepositoryAccess } = (await import(path.join(sources, 'repository.ts'))) as typeof repository;
  const released = readReleased(release, name);
  const root = machineWithFilesOf(released);
  const stored = propertiesOf(released.state, 'swarm:index:Backup', 'n1', 'inputs') as unknown as BackupInputs;
  const inputs = await new RepositoryAccess().forMachine({ ...stored, repository: '/var/lib/repository' });
  for (const scripts of [[trySettings(inputs, stored.password)], backupPart(inputs).setupScripts]) {
    const { status, stderr } = root.apply(...scripts);
    if (status !== 0) throw new Error(stderr);
  }
  console.log(root.shell('swarm-backup run'));
  console.log(
    root.shell(`cd ${VOLUMES}/${name}_data/_data; echo incomplete >table; touch unreadable; chmod 000 unreadable
      ! ${WITHOUT_OVERRIDE} swarm-backup run`),
  );
  root.shell('tar --create --gzip --file=$LOG/archive --directory=/var/lib repository');
  fs.copyFileSync(path.join(root.folder, 'archive'), backupArchiveOf(release, name));
  root.remove();
}

/** Returns a machine with the files of n1, and with a Docker that reports its volumes and the services that use them. */
function machineWithFilesOf({ swarm, volumes, files }: SimulatedEnvironment): BackupRoot {
  const root = new BackupRoot();
  const write = (file: string, text: string): void => {
    root.shell(`mkdir -p ${quote(path.dirname(file))}; printf %s ${quote(text)} >>${quote(file)}`);
  };
  // There is no state of a swarm to save.
  root.becomeWorker();
  root.shell(`rm -r ${VOLUME}; mv $LOG/bin/docker $LOG/bin/worker-docker`);
  root.install(
    'docker',
    `case "$*" in *DriverOpts*) exec cat "${VOLUMES}/$3/definition" ;; esac\nexec worker-docker "$@"`,
  );
  // The machine shares its other folders with this computer.
  for (const [file, text] of Object.entries(files?.n1 ?? {})) if (file.startsWith('/var/lib/')) write(file, text);
  // A real node ends each note with a line break.
  root.shell('for note in /var/lib/pulumi-swarm/stack-volumes/*; do echo >>"$note"; done');
  for (const { Name, Driver, Options, Labels } of volumes?.n1 ?? []) {
    root.shell(`mkdir -p ${VOLUMES}/${Name}/_data`);
    write(`${VOLUMES}/${Name}/definition`, JSON.stringify({ Name, Driver, DriverOpts: Options, Labels }));
    write(`${VOLUMES}/${Name}/stack`, Labels?.['com.docker.stack.namespace'] ?? '');
  }
  for (const { Name, TaskTemplate } of swarm.services.map(({ Spec }) => Spec)) {
    const { Image, Mounts = [] } = TaskTemplate.ContainerSpec ?? {};
    for (const { Type, Source } of Mounts.filter((mount) => mount.Source && !mount.ReadOnly)) {
      write('/var/lib/docker/mounts', `${Name}=${Image} ${Source}\n`);
      if (Type === 'volume') write(`${VOLUMES}/${Source}/user`, `${Name}.1.${'t'.repeat(25)}\n`);
    }
  }
  return root;
}
