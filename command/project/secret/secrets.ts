/**
 * Lists, sets, shows and removes the secrets in an environment file, for the subcommand `secret` and for `add`. Users
 * name a secret as `shop/db-password` or `backup.password`; its `keys` are the path to it under `swarm:environment`.
 * Pulumi encrypts and decrypts each value in a temporary file, as it would change the layout of the real one.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { changedAt, pathsWhere, valueAt, withoutKey, withValue, type Keys } from '../../../config/file/edit';
import { canBeSecret, encryptedPaths } from '../../../config/file/encrypted';
import { CONFIG_KEY, environmentIn, parseEnvironmentFile } from '../../../config/file/environment-file';
import { withEnvironmentName } from '../../../config/file/environment-name';
import { pathText } from '../../../config/file/locations';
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
import { createState } from '../state/stack';

/** The only setting in that temporary file. An encrypted value doesn't depend on its key, so it can be moved. */
const VALUE_KEY = 'swarm:value';

/** How many keys lead to a site: `https`, `sites` and its domain. */
const SITE_DEPTH = 3;

/**
 * The owner of a secret is the stack, node or site that it belongs to. By section, this says how many of the secret's
 * keys lead to the owner: two for `stacks.shop.secrets.db-password`.
 */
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
  /** The environment file merged with the shared files that it `extends`. It knows which file each setting is in. */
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
    const plain = pathsWhere(settings, (value) => typeof value === 'string').filter(shouldBeEncrypted);
    return [...encryptedPaths(settings).map(named(true)), ...plain.map(named(false))];
  }

  /**
   * Encrypts a value, and writes it into the environment file.
   * @param getValue only called once the name is valid and the state is available, so that nobody types a value in vain
   * @param replaces false to refuse a secret that has a value already
   */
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
    await createState(this.target);
    const encrypted = this.encrypt(await getValue());
    this.file.edit((text) => {
      const changed = withValue(this.withSiteAsMapping(text, keys), this.inFile(keys), encrypted);
      const fix = 'keep a large secret in a file that git ignores, and name it under `secrets` of the compose file';
      assertFits(environmentIn(parseEnvironmentFile(changed)), fix);
      return changed;
    });
  }

  /** Returns each value in its encrypted form, `{ secure: … }`, for the caller to write into the file. */
  async encryptAll(values: Readonly<Record<string, string>>): Promise<Record<string, unknown>> {
    await createState(this.target);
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

  /**
   * If the secret belongs to a site in the short form, `shop.example.org: shop_web:80`, rewrites that site as
   * `{ service: shop_web:80 }`. The short form has no room for another key.
   */
  private withSiteAsMapping(text: string, keys: Keys): string {
    const site = keys.slice(0, SITE_DEPTH);
    const service = valueAt(this.files.written, this.files.writtenKeys(site));
    return isShortSite(site, service) ? withValue(text, this.inFile(site), { service }) : text;
  }

  /**
   * Returns the path of a setting from the top of the file, with `{environment}` where the file has that placeholder.
   */
  private inFile(keys: Keys): Keys {
    return ['config', CONFIG_KEY, ...this.files.writtenKeys(keys)];
  }

  /** Returns the keys for a secret's name, which may contain `{environment}` as the file of a guest does. */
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

  /**
   * Returns the keys for a secret's name. An unknown name isn't quoted in the error, as it may be a value typed by
   * mistake.
   * @throws Failure (`usage`) unless the environment can have a secret there
   */
  private settableKeys(name: string): Keys {
    const settings = this.settings;
    const keys = this.keysOf(name);
    // `backup.credentials` is a mapping, whose secrets are set one by one: `backup.credentials.AWS_ACCESS_KEY_ID`.
    if (!keys || !canBeSecret(keys) || keys.join() === 'backup,credentials') {
      throw usageError(
        'that is not the name of a secret',
        'use STACK/SECRET, stacks.STACK.variables.NAME, or a key such as ' +
          'backup.password, backup.credentials.NAME or ssh.sudoPassword',
      );
    }
    this.requireOwner(keys);
    // Validate the settings with a dummy value, and look only for problems at the secret's key or at a key above it.
    const pathsToSecret = keys.map((_, index) => pathText(keys.slice(0, index + 1)));
    const problem = schemaProblems(environmentSchema, changedAt(settings, keys, 'x')).find(
      ({ path: at, code }) => pathsToSecret.includes(at) && (code === 'unknown-key' || code === 'wrong-type'),
    );
    if (problem) throw usageError(`${problem.path}: ${problem.message}`);
    return keys;
  }

  /** @throws Failure (`usage`) unless the stack, node or site of a secret exists, and can take another key */
  private requireOwner(keys: Keys): void {
    const depth = OWNER_DEPTHS.get(String(keys[0]));
    if (depth === undefined) return;
    const ownerKeys = keys.slice(0, depth);
    const owner = valueAt(this.settings, ownerKeys);
    if (isRecord(owner)) return;
    // `set` rewrites a short site as a mapping, but not if a shared file has that site: the mapping would replace the
    // shared short form, or be merged with a shared mapping.
    if (isShortSite(ownerKeys, owner) && !this.files.isShared(ownerKeys)) return;
    const file = this.files.fileOf(ownerKeys);
    const [name, section] = [ownerKeys.at(-1), ownerKeys.slice(0, -1).join('.')];
    if (owner === undefined)
      throw usageError(withFix(`there is no '${name}' under ${section}`, `add it to ${file} first`));
    const example = isShortSite(ownerKeys, owner) ? `: ${name}: { service: ${owner} }` : '';
    throw usageError(
      withFix(`'${name}' under ${section} has no keys of its own`, `write it as a mapping in ${file} first${example}`),
    );
  }

  /**
   * Runs `pulumi config get` or `set` on a temporary file that has the same salt or key as the environment file.
   * @returns the value that the temporary file has afterwards, and Pulumi's output
   */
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
      // If the environment file lacks its salt, as after a checkout that has dropped it, take the one that Pulumi has
      // added.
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

/** True if the text at these keys is a stack's secret, the password of a site's user, or another password or key. */
function shouldBeEncrypted(keys: Keys): boolean {
  const isEncryptedText = keys.at(-1) === 'secure';
  if (!canBeSecret(keys) || isEncryptedText) return false;
  // As in `stacks.shop.secrets.<name>` and `https.sites.<domain>.users.<name>`.
  return keys[2] === 'secrets' || keys[3] === 'users' || isPassword(keys);
}

/**
 * True for keys such as `backup.password` or `ssh.sudoPassword`. A stack's variable never counts, whatever its name.
 */
function isPassword(keys: Keys): boolean {
  return keys[2] !== 'variables' && /password$|^privateKey$/i.test(String(keys.at(-1)));
}
