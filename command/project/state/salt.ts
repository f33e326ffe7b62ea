/**
 * Adds and removes the encryption salt that Pulumi needs in an environment file. Pulumi itself would rewrite the whole
 * file without its comments; this changes nothing else. A salt also shows that somebody has made a state for the file.
 */
import { readdirSync } from 'node:fs';
import * as path from 'node:path';
import { withoutKey, withValue } from '../../../config/file/edit';
import { environmentsAmong, parseEnvironmentFile } from '../../../config/file/environment-file';
import { readText } from '../../../core/read-text';

const KEY = 'encryptionsalt';

/** Keys in which Pulumi stores how the values of a file are encrypted. */
export const ENCRYPTION_KEYS = [KEY, 'encryptedkey', 'secretsprovider'];

/**
 * Returns an environment file's text with the salt, or the key of another secrets provider, unless it has that already.
 * @param written the text of a file that Pulumi has written, from which they are taken
 * @throws RangeError if that can't be done without changing anything else
 */
export function withEncryptionOf(text: string, written: string): string {
  const [current, fromPulumi] = [parseEnvironmentFile(text), parseEnvironmentFile(written)];
  const missing = ENCRYPTION_KEYS.filter((key) => key in fromPulumi && !(key in current));
  return missing.reduce((changed, key) => withValue(changed, [key], fromPulumi[key]), text);
}

/** Removes the salt. Files with encrypted values keep the salt, which is needed to decrypt them. */
export function withoutSalt(text: string): string {
  return hasEncryptedValues(parseEnvironmentFile(text)) ? text : withoutKey(text, [KEY]);
}

/** @param file a parsed environment file */
export function hasEncryptedValues(file: Record<string, unknown>): boolean {
  return JSON.stringify(file).includes('"secure":');
}

/**
 * Returns true if the key for a file's encrypted values is only kept with its state, as Pulumi Cloud's own keys are.
 */
export function needsKeyOfState(file: Record<string, unknown>): boolean {
  return hasEncryptedValues(file) && !(KEY in file || 'encryptedkey' in file);
}

/** Returns true if a file has a salt. Searches its text, so that an invalid file counts too. */
export function hasSalt(file: string): boolean {
  const read = readText(file);
  return 'text' in read && /^encryptionsalt:|"encryptionsalt":/m.test(read.text);
}

/** Returns true if any environment file of a project has a salt, and so depends on the project's passphrase. */
export function usesPassphrase(folder: string): boolean {
  return environmentsAmong(readdirSync(folder)).some((name) => hasSalt(path.join(folder, `Pulumi.${name}.yaml`)));
}
