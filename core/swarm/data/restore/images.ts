/**
 * Decides which image a service gets when a whole environment is restored from backups. The service should get the
 * image that wrote the data, as its tag may stand for the next major version by now.
 */
import { createHash } from 'node:crypto';
import { hasDigest, hasName, withDigest } from '../../../compose/image';
import { originOf } from '../../../docker/build/promoted-name';
import { isBuiltOnNodes } from '../../../registries';
import { type Cause } from '../../cause';
import { isWithin } from '../paths';
import { type RestoredBackup } from './restored';

/** A service that writes to volumes or folders, as its compose file declares it. */
export interface DeclaredWriter {
  /** Its name in the swarm. */
  name: string;
  /** With its tag. */
  image: string;
  /** What it writes to, such as `volume shop_data` or `bind /srv/data`. */
  storage: readonly string[];
  isDatabase: boolean;
}

export interface ImageChoice {
  /** With its digest. Default: the declared tag is looked up, as for any new service. */
  image?: string;
  warning?: string;
  refusal?: Cause;
}

/** Identifies a service with a tag. It is a hash, as the name of an image may be secret. */
export function digestKey(service: string, image: string): string {
  return createHash('sha256')
    .update(`${service} ${image.replace(/@.*/, '')}`)
    .digest('hex')
    .slice(0, 16);
}

/** Lists the restored backups that a service writes to, the newest first. */
export function backupsOf({ name, storage }: DeclaredWriter, restored: readonly RestoredBackup[]): RestoredBackup[] {
  const folders = storage.map((mount) => /^bind (.*)/.exec(mount)?.[1]).filter((folder) => folder !== undefined);
  const isMounted = (backup: RestoredBackup): boolean =>
    storage.includes(`volume ${backup.name}`) || folders.some((folder) => isWithin(folder, backup.name));
  return restored
    .filter(({ isEmpty }) => !isEmpty)
    .filter((backup) => Object.hasOwn(backup.writers, name) || isMounted(backup))
    .sort((one, other) => other.time.localeCompare(one.time));
}

/**
 * Returns the image with which a service, under this or another name, wrote its backups; undefined if that is unknown.
 * @param digests the digests that the services had in the lost swarm, by {@link digestKey}; used if no backup says
 */
export function formerImage(
  { name, image }: DeclaredWriter,
  backups: readonly RestoredBackup[],
  digests: Readonly<Record<string, string>> = {},
): string | undefined {
  const writers = backups.flatMap((backup) => Object.entries(backup.writers));
  const ownEntry = writers.find(([service]) => service === name);
  const renamedEntry = writers.find(([, written]) => hasName(written, image));
  const written = (ownEntry ?? renamedEntry)?.[1];
  const digest = digests[digestKey(name, image)];
  return written ?? (digest && withDigest(image, digest));
}

/**
 * A service gets the very image that wrote its backup. For example, `postgres:latest` was version 17 then, and is 18
 * now: the service gets the digest of 17, as 18 can't read the data.
 * @param former the image that wrote its backup; undefined if that is unknown
 * @param failure why the former image can't be pulled; undefined if it can
 */
export function chooseImage(writer: DeclaredWriter, former: string | undefined, failure?: string): ImageChoice {
  if (isBuiltOnNodes(writer.image)) return forBuiltImage(writer, former);
  if (former === undefined) return forUnknownImage(writer);
  if (hasName(former, writer.image)) return forSameTag(writer, former, failure);
  return forOtherTag(writer, former, failure);
}

function forBuiltImage({ name, image, isDatabase }: DeclaredWriter, former: string | undefined): ImageChoice {
  const origin = originOf(image);
  const how = origin === undefined ? 'built' : `taken from ${origin}`;
  const rebuilt = `${name}: the image that wrote its backup is not in any backup, and was ${how} again`;
  if (former !== undefined && former !== image) return { warning: `${rebuilt}, from files that have changed since` };
  return isDatabase ? { warning: `${rebuilt}; the tag of its base image may have a newer version now` } : {};
}

function forUnknownImage({ name, image, isDatabase }: DeclaredWriter): ImageChoice {
  if (!isDatabase || hasDigest(image)) return {};
  return { warning: `${name}: its backup doesn't say which image wrote it, so it gets what ${image} stands for today` };
}

function forSameTag({ name }: DeclaredWriter, former: string, failure: string | undefined): ImageChoice {
  if (failure === undefined) return { image: former };
  const cause = `the backup of ${name} was written by ${former}, which can't be pulled: ${failure}`;
  const fix =
    'make that image available again, or name an image that can read the data by another tag or by its digest in the compose file';
  return { refusal: { cause, fix } };
}

/**
 * The compose file names another tag than the one that wrote the backup. That is refused for a database whose former
 * image is still available, as a new swarm can't judge the upgrade. In all other cases it gets a warning.
 */
function forOtherTag(
  { name, image, isDatabase }: DeclaredWriter,
  former: string,
  failure: string | undefined,
): ImageChoice {
  const cause = `the backup of ${name} was written by ${former}, but its compose file names ${image}`;
  const isAvailable = failure === undefined && hasDigest(former);
  if (!isDatabase || !isAvailable) return { warning: cause };
  // Drops the digest only after a tag: `postgres:17@sha256:…` becomes `postgres:17`, and `postgres@sha256:…` stays.
  const formerTag = former.replace(/(?<=:[^/:]+)@.*/, '');
  return { refusal: { cause, fix: `set \`image: ${formerTag}\` for the restore, and upgrade afterwards` } };
}
