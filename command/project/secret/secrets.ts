/** The secrets in an environment's file. Pulumi encrypts them, but doesn't write the file, whose layout it would change. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { changedAt, placesOf, valueAt, withoutKey, withValue, type Keys } from '../../../config/file/edit';
import { canBeSecret, encryptedPaths } from '../../../config/file/encrypted';
import { CONFIG_KEY, environmentIn, parseEnvironmentFile } from '../../../config/file/environment-file';
import { withEnvironmentName } from '../../../config/file/environment-name';
import { pathText } from '../../../config/file/places';
import { isReference } from '../../../config/file/references';
import { keysOfSecret, nameOfSecret } from '../../../config/file/secret-names';
import type { MergedSettings } from '../../../config/file/shared';
import { schemaProblems } from '../../../config/problems';
import { environmentSchema } from '../../../config/schema';
import { commandLine } from '../../../core/command-line';
import { Failure, usageError, withFix } from '../../../core/errors';
import { requireText } from '../../../core/read-text';
import { isRecord, mapValues } from '../../../core/records';
import type { NamedEnvironment } from '../../target';
import { assertFits, type SettingsFile } from '../settings-file';
import { requireState } from '../state/presence';
import { ENCRYPTION_KEYS, withEncryptionOf } from '../state/salt';
import { createStack } from '../state/stack';

/** The only key in the file that Pulumi gets. An encrypted value doesn't depend on its key. */
const VALUE_KEY = 'swarm:value';

/** How many keys lead to a site: `https`, `sites` and its domain. */
const SITE_DEPTH = 3;

/** By section, how many keys lead to one of its stacks, nodes or sites. */
const OWNER_DEPTHS = new Map([
  ['stacks', 2],
  ['nodes', 2],
  ['https', SITE_DEPTH],
]);

export interface ListedSecret {
  name: string;
  isEncrypted: boolean;
}

export class Secrets {
  private readonly file: SettingsFile;
  private readonly files: MergedSettings;
  /** The settings when the command began, with those of shared files. */
  private readonly settings: unknown;

  constructor(private readonly target: NamedEnvironment) {
    this.file = target.project.fileOf(target.environment);
    this.files = this.file.merged;
    this.settings = this.files.value;
  }

  /** Lists the encrypted values, and the passwords, keys and secrets of stacks that are plain text. */
  list(): ListedSecret[] {
    const settings = this.settings;
    const named = (isEncrypted: boolean) => (keys: Keys) => ({ name: nameOfSecret(keys, settings), isEncrypted });
    const plain = placesOf(settings, (one) => typeof one === 'string').filter(
      (keys) =>
        canBeSecret(keys) &&
        keys.at(-1) !== 'secure' &&
        (keys[2] === 'secrets' || keys[3] === 'users' || isPassword(keys)),
    );
    return [...encryptedPaths(settings).map(named(true)), ...plain.map(named(false))];
  }

  /** @param getValue called once the name is known to be right, and the state to be here */
  async set(
    name: string,
    getValue: () => string | Promise<string>,
    { replaces }: { replaces: boolean },
  ): Promise<void> {
    const keys = this.settableKeys(name);
    if (!replaces && valueAt(this.settings, keys) !== undefined) {
      const isRemovable = !this.sharedFileOf(keys) && !isReference(valueAt(this.settings, keys));
      const remove = isRemovable
        ? commandLine('secret remove', this.target.environment, name)
        : `remove it from ${this.files.fileOf(keys)}`;
      throw new Failure({
        cause: `${name} has a value, which a database or backup may depend on`,
        fix: `to discard the value: ${remove}`,
      });
    }
    await createStack(this.target);
    const encrypted = this.encrypt(await getValue());
    this.file.edit((text) => {
      const changed = withValue(this.withSiteAsMapping(text, keys), this.inFile(keys), encrypted);
      const fix = 'keep a large secret in a file that git ignores, and name it under `secrets` of the compose file';
      assertFits(environmentIn(parseEnvironmentFile(changed)), fix);
      return changed;
    });
  }

  /** Returns what stands for each value in the environment's file. */
  async encryptAll(values: Readonly<Record<string, string>>): Promise<Record<string, unknown>> {
    await createStack(this.target);
    return mapValues(values, (value) => this.encrypt(value));
  }

  decrypt(name: string): string {
    const stored = valueAt(this.settings, this.existingKeys(name));
    if (typeof stored === 'string') return stored;
    requireState(this.target);
    const { printed } = this.configure({ [VALUE_KEY]: stored }, ['get', '--json']);
    return (JSON.parse(printed) as { value: string }).value;
  }

  remove(name: string): void {
    const keys = this.existingKeys(name);
    const shared = this.sharedFileOf(keys);
    if (shared) {
      const fix = `remove it there; or, for this environment only, list ${pathText(keys)} under without`;
      throw new Failure({ cause: `${name} is in ${shared}, which other environments may use`, fix });
    }
    this.file.edit((text) => withoutKey(text, this.inFile(keys)));
  }

  /** Writes out the site of a secret if it has the short form, which has no room for another key. */
  private withSiteAsMapping(text: string, keys: Keys): string {
    const site = keys.slice(0, SITE_DEPTH);
    const service = valueAt(this.files.written, this.files.writtenKeys(site));
    return isShortSite(site, service) ? withValue(text, this.inFile(site), { service }) : text;
  }

  private inFile(keys: Keys): Keys {
    return ['config', CONFIG_KEY, ...this.files.writtenKeys(keys)];
  }

  /** A name may have `{environment}`, as the file of a guest does. */
  private keysOf(name: string): Keys | undefined {
    return keysOfSecret(withEnvironmentName(name, this.files.source), this.settings);
  }

  private encrypt(value: string): unknown {
    // Pulumi drops one line break at the end.
    return this.configure({}, ['set', '--secret'], `${value}\n`).stored;
  }

  /** Returns the shared file that a value comes from; undefined if it is the environment's own. */
  private sharedFileOf(keys: Keys): string | undefined {
    const file = this.files.fileOf(keys);
    return file === this.files.source ? undefined : file;
  }

  private existingKeys(name: string): Keys {
    const keys = this.keysOf(name);
    const names = this.list().map((secret) => secret.name);
    if (keys && names.includes(nameOfSecret(keys, this.settings))) return keys;
    const problem = `${this.target.environment} has no secret ${name}`;
    throw usageError(names.length > 0 ? withFix(problem, `use one of: ${names.join(', ')}`) : problem);
  }

  /** @throws Failure (`usage`) unless the environment has a place for this secret. Quotes no name that may be a value. */
  private settableKeys(name: string): Keys {
    const settings = this.settings;
    const keys = this.keysOf(name);
    if (!keys || !canBeSecret(keys) || keys.join() === 'backup,credentials') {
      throw usageError(
        'that is not the name of a secret',
        'use STACK/SECRET, stacks.STACK.variables.NAME, or a key such as ' +
          'backup.password, backup.credentials.NAME or ssh.sudoPassword',
      );
    }
    this.requireOwner(keys);
    const places = keys.map((_, index) => pathText(keys.slice(0, index + 1)));
    const problem = schemaProblems(environmentSchema, changedAt(settings, keys, 'x')).find(
      ({ path: place, code }) => places.includes(place) && (code === 'unknown-key' || code === 'wrong-type'),
    );
    if (problem) throw usageError(`${problem.path}: ${problem.message}`);
    return keys;
  }

  /** @throws Failure (`usage`) unless the stack, node or site of a secret exists, and can take another key */
  private requireOwner(keys: Keys): void {
    const depth = OWNER_DEPTHS.get(String(keys[0]));
    if (depth === undefined) return;
    const place = keys.slice(0, depth);
    const owner = valueAt(this.settings, place);
    if (isRecord(owner)) return;
    // A mapping in the environment's file would replace a shared short form, or be merged with a shared mapping.
    if (isShortSite(place, owner) && !this.files.isShared(place)) return;
    const file = this.files.fileOf(place);
    const [name, section] = [place.at(-1), place.slice(0, -1).join('.')];
    if (owner === undefined)
      throw usageError(withFix(`there is no '${name}' under ${section}`, `add it to ${file} first`));
    const example = isShortSite(place, owner) ? `: ${name}: { service: ${owner} }` : '';
    throw usageError(
      withFix(`'${name}' under ${section} has no keys of its own`, `write it as a mapping in ${file} first${example}`),
    );
  }

  /** Runs `pulumi config` for one key, on a file that is encrypted like the environment's. */
  private configure(config: object, words: readonly string[], input?: string): { stored: unknown; printed: string } {
    const { project, environment } = this.target;
    const encryption = Object.entries(this.file.document).filter(([key]) => ENCRYPTION_KEYS.includes(key));
    const folder = mkdtempSync(path.join(tmpdir(), 'secret-'));
    const file = path.join(folder, path.basename(this.file.path));
    try {
      writeFileSync(file, JSON.stringify({ ...Object.fromEntries(encryption), config }));
      const printed = project.pulumi(
        ['config', ...words, VALUE_KEY, '--stack', environment, '--config-file', file],
        input,
      );
      const written = requireText(file);
      // Pulumi adds what the file lacks, as after a checkout that has dropped the salt.
      this.file.edit((text) => withEncryptionOf(text, written));
      return { stored: valueAt(parseEnvironmentFile(written), ['config', VALUE_KEY]), printed };
    } finally {
      rmSync(folder, { recursive: true });
    }
  }
}

/** True for a site that is written as its service alone. */
function isShortSite([section, key]: Keys, value: unknown): value is string {
  return section === 'https' && key === 'sites' && typeof value === 'string';
}

function isPassword(keys: Keys): boolean {
  return keys[2] !== 'variables' && /password$|^privateKey$/i.test(String(keys.at(-1)));
}
