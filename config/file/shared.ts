/**
 * Merges the settings of an environment over the shared files that it names under `extends`, minus the keys under
 * `without`. It remembers which file has each setting, so that messages can name the file and the line.
 */
import * as path from 'node:path';
import { commandLine } from '../../core/command-line';
import { Failure, hasCode, withFix } from '../../core/errors';
import type { Problem } from '../../core/problem';
import { readSource, type Read } from '../../core/read-text';
import { isRecord } from '../../core/records';
import { hintAt } from '../../core/text/suggest';
import { pathsWhere, valueAt, type Keys } from './edit';
import { CONFIG_KEY, isEncrypted, parseEnvironmentDocument } from './environment-file';
import { namesTarget, withEnvironmentName } from './environment-name';
import { follow, merge, omit, sourcesOf } from './merge';
import { pathText, locationIn } from './locations';

/** Reads a file by its path from the project's folder. */
export type ReadFile = (file: string) => Read;

export function filesIn(folder: string): ReadFile {
  return (file) => readSource(path.join(folder, file));
}

interface SharedFile {
  file: string;
  value: unknown;
  lineOf: (keys: Keys) => number;
}

/** The settings of an environment, with those that it inherits. */
export class MergedSettings {
  /** The merged settings, without `extends` and `without`. For a guest, `{environment}` is replaced by its name. */
  readonly value: unknown;
  /** The merged settings, with `{environment}` as it is written. */
  readonly written: unknown;
  private readonly shared: readonly SharedFile[];

  /**
   * @param source the environment file, or `environment <name>` if the program passes the environment itself
   * @param own the value of `swarm:environment`
   * @throws Failure (`shared-file`)
   */
  constructor(
    readonly source: string,
    readonly own: unknown,
    read: ReadFile = filesIn(process.cwd()),
  ) {
    const { shared, value } = this.inherit(own, read);
    this.shared = shared;
    this.written = value;
    this.value = namesTarget(value) ? withEnvironmentName(value, source) : value;
  }

  private inherit(own: unknown, read: ReadFile): { shared: SharedFile[]; value: unknown } {
    if (!isRecord(own) || (own.extends === undefined && own.without === undefined)) return { shared: [], value: own };
    const { extends: named, without, ...settings } = own;
    const files = this.texts('extends', named, 'the path of a shared file').map((file) => this.load(file, read));
    const inherited = merge(files.map(({ value }) => value));
    const omitted = this.texts('without', without, 'a key such as stacks.mail').map((key) =>
      this.inheritedKeys(key, inherited),
    );
    const shared = files.map((file) => ({ ...file, value: omitted.reduce(omit, file.value) }));
    return { shared, value: merge([...shared.map(({ value }) => value), settings]) };
  }

  /** Returns the keys of a setting of {@link value} as the files have them: `shop-{environment}` for `shop-pr-12`. */
  writtenKeys(keys: Keys): Keys {
    const asWritten: (string | number)[] = [];
    for (const key of keys) {
      const parent = valueAt(this.written, asWritten);
      const candidates = isRecord(parent) && this.written !== this.value ? Object.keys(parent) : [];
      asWritten.push(candidates.find((candidate) => withEnvironmentName(candidate, this.source) === key) ?? key);
    }
    return asWritten;
  }

  /** Returns the last file that contains a setting, or the environment file if no file contains it. */
  fileOf(keys: Keys): string {
    return this.filesOf(keys).at(-1)?.file ?? this.source;
  }

  /** True if a shared file has a setting, even if the environment replaces it. */
  isShared(keys: Keys): boolean {
    return this.shared.some(({ value }) => valueAt(value, this.writtenKeys(keys)) !== undefined);
  }

  /**
   * Formats the location of a setting, such as `shared.yaml:12: stacks.shop`. For a missing setting, names the files
   * that contain its parent mapping.
   * @param options `lines: false` omits line numbers, for a stored text that must not change with the layout of a file
   */
  placeOf(setting: string, { lines = true } = {}): string {
    const { keys } = follow(this.shared.length > 0 ? this.value : undefined, setting);
    const files = keys.length > 0 ? this.filesOf(keys) : [];
    // No shared file has the setting. This includes an empty list, as for an environment without `extends`.
    if (files.every((file) => file === undefined)) return locationIn(this.source, setting);
    const names = files.map((shared) => {
      if (!shared) return this.source;
      return lines ? `${shared.file}:${shared.lineOf(this.writtenKeys(keys))}` : shared.file;
    });
    return `${names.join(', ')}: ${setting}`;
  }

  /** Formats a problem as one line. */
  problemLine({ path: setting, message }: Problem): string {
    return `${this.placeOf(setting)}: ${message}`;
  }

  /** Lists the files that contribute to a setting. In the result, undefined stands for the environment's own file. */
  private filesOf(keys: Keys): (SharedFile | undefined)[] {
    return sourcesOf([...this.shared.map(({ value }) => value), this.own], this.writtenKeys(keys)).map(
      (index) => this.shared[index],
    );
  }

  /** Returns the value of `extends` or `without` as a list, and refuses anything but texts. */
  private texts(key: string, given: unknown, expected: string): string[] {
    const items: unknown[] = given === undefined ? [] : [given].flat();
    if (items.every((item): item is string => typeof item === 'string' && item !== '')) return items;
    throw this.refused(key, `must be ${expected}, or a list of them`);
  }

  private load(file: string, read: ReadFile): SharedFile {
    if (/^Pulumi(\..+)?\.(ya?ml|json)$/i.test(path.basename(file))) {
      const fix = 'put the common settings into a file with another name, such as shared.yaml, and extend that';
      throw this.refused('extends', withFix(`${file} is the name of a project or an environment`, fix));
    }
    // Refuses `/etc/shared.yaml`, `~/shared.yaml` and `../shared.yaml`.
    if (/^(\/|~|\.\.(\/|$))/.test(path.normalize(file))) {
      const cause = `${file} must be a relative path inside the project's folder, as review and backups include only that folder`;
      throw this.refused('extends', cause);
    }
    const found = read(file);
    if ('failure' in found) throw this.refused('extends', `${file}: ${found.failure}`);
    return parseSharedFile(file, found.text);
  }

  /**
   * Resolves an entry of `without`. Throws for a mistyped key, as the environment would inherit the unwanted setting.
   */
  private inheritedKeys(setting: string, inherited: unknown): Keys {
    const { keys, rest } = follow(inherited, setting);
    const firstIndexAt = keys.findIndex((key) => typeof key === 'number');
    const reached = valueAt(inherited, keys);
    const isInsideList = firstIndexAt !== -1 || (rest !== '' && Array.isArray(reached));
    if (isInsideList) {
      const whole = pathText(firstIndexAt === -1 ? keys : keys.slice(0, firstIndexAt));
      throw this.refused('without', `${setting} is part of a list; write all of ${whole} here, which replaces it`);
    }
    if (rest === '' && keys.length > 0) return keys;
    const hint = isRecord(reached) ? ` (${hintAt(rest, Object.keys(reached))})` : '';
    throw this.refused('without', `no file under extends has ${setting}${hint}`);
  }

  private refused(key: string, message: string): Failure {
    return new Failure({ code: 'shared-file', cause: `${locationIn(this.source, key)}: ${message}` });
  }
}

/** Keys that a shared file must not have, with the reason. */
export const NOT_SHARED: Readonly<Record<string, string>> = {
  config: `a shared file has its settings at the top; remove the lines config and ${CONFIG_KEY}`,
  [CONFIG_KEY]: 'a shared file has its settings at the top; remove this line',
  extends: "a shared file can't extend another; list both under extends of the environment",
  without: 'only an environment can leave settings out; move this to its file',
  nodes: 'environments must not share machines; move the nodes to the file of their environment',
};

function parseSharedFile(file: string, text: string): SharedFile {
  try {
    const { value, lineOf } = parseEnvironmentDocument(text);
    // Accepting a file that was emptied by accident would remove all its stacks.
    if (Object.keys(value).length === 0)
      throw new Failure({ code: 'environment-file', cause: 'has no settings, such as `stacks:`' });
    const unencrypt = withFix(
      'an encrypted value belongs to one environment',
      `remove it here, and set it in each: ${commandLine('secret set', '<environment>', '<name>')}`,
    );
    const problems = [
      ...Object.entries(NOT_SHARED).flatMap(([key, message]) =>
        Object.hasOwn(value, key) ? { keys: [key], message } : [],
      ),
      ...pathsWhere(value, isEncrypted).map((keys) => ({ keys, message: unencrypt })),
    ];
    if (problems.length === 0) return { file, value, lineOf };
    const lines = problems.map(({ keys, message }) => `${file}:${lineOf(keys)}: ${pathText(keys)}: ${message}`);
    throw new Failure({ code: 'shared-file', cause: lines.join('\n') });
  } catch (error) {
    throw hasCode(error, 'environment-file')
      ? new Failure({ code: 'shared-file', cause: `${file}: ${error.message}` })
      : error;
  }
}
