import { type Problem } from '../../problem';
import { isRecord, ownValue } from '../../records';
import { suggest } from '../../text/suggest';
import type { SupportTable } from '../support';
import { formatDuration, parseBytes, parseDuration } from '../units';
import { type ComposeProblem, fileIn, type Path, type Scope, type Source } from './source';
import type { YamlValue } from './value';

/**
 * A value in a compose file, and its path. Every method that reads the value returns undefined if it is absent or
 * invalid. Invalid values are also reported, so that the user sees all problems of a file at once.
 */
export class Cursor {
  constructor(
    readonly source: Source,
    readonly path: Path,
    readonly value: YamlValue | undefined,
  ) {}

  get present(): boolean {
    return this.value !== undefined && this.value !== null;
  }

  get scope(): Scope {
    return this.source.scopeAt(this.path);
  }

  /** The value in quotes, for messages. Its variables aren't replaced, as they may be secret. */
  get quoted(): string {
    const written = this.source.writtenAt(this.path);
    return written === undefined ? JSON.stringify(this.value) : JSON.stringify(written);
  }

  /** Reports a problem, unless the value depends on a variable that is still unknown. */
  report(message: string, code?: Problem['code']): void {
    if (!this.source.dependsOnUnknown(this.path)) this.source.report(this.path, message, { code });
  }

  warn(message: string): void {
    this.source.warn(this.path, message);
  }

  /** Removes the problems and warnings of this value and everything in it. */
  retract(): void {
    this.source.retract(this.path);
    if (Array.isArray(this.value)) for (const item of this.items()) item.retract();
    else if (isRecord(this.value)) for (const [, entry] of this.entries()) entry.retract();
  }

  /** Returns a problem at this path, for checks that run after parsing. */
  problem(message: string): ComposeProblem {
    return this.source.problemAt(this.path, message);
  }

  /** Returns `result`. Reports a problem if it is undefined. */
  checked<T>(result: T | undefined, message: string): T | undefined {
    if (result === undefined) this.report(message);
    return result;
  }

  /** Returns the cursor for a key of this mapping. Its value is undefined if there is no such key. */
  at(key: string | number): Cursor {
    const inside = this.value;
    const value = isRecord(inside) ? ownValue(inside, key) : undefined;
    return new Cursor(this.source, [...this.path, key], value);
  }

  /**
   * Reports keys that are unknown or refused, and warns about keys that swarm ignores. Keys that start with x- are
   * allowed.
   */
  support(table: SupportTable): this {
    for (const [key, entry] of this.entries()) {
      const support = ownValue(table, key);
      if (support === undefined) {
        if (!key.startsWith('x-')) this.source.report(entry.path, unknownKey(key, table));
      } else if (typeof support === 'object') {
        if ('refused' in support && !isHarmless(entry, support.unless)) this.source.report(entry.path, support.refused);
        if ('warned' in support) entry.warn(support.warned);
      }
    }
    return this;
  }

  /** Returns the entries of a mapping. Reports any other value. */
  entries(): [string, Cursor][] {
    if (!this.present) return [];
    if (isRecord(this.value)) return Object.keys(this.value).map((key) => [key, this.at(key)]);
    this.report('must be a mapping');
    return [];
  }

  /** Returns the entries of a mapping that are mappings too. Reports nothing. */
  records(): [string, Cursor][] {
    return isRecord(this.value) ? this.entries().filter(([, { value }]) => isRecord(value)) : [];
  }

  items(): Cursor[] {
    if (!this.present) return [];
    if (Array.isArray(this.value))
      return this.value.map((item, index) => new Cursor(this.source, [...this.path, index], item));
    this.report('must be a list');
    return [];
  }

  /**
   * Returns text as written in the file: `1.10` stays `1.10`, although YAML parses it as a number. Docker requires
   * quotes there.
   */
  text(): string | undefined {
    const typed = this.source.typedAt(this.path);
    return typed !== undefined && typed.value === this.value ? typed.text : this.plain();
  }

  /**
   * Returns a scalar as text, as YAML parses it: `1.10` becomes `1.1`, and `0440` becomes `288`. For keys that accept
   * numbers.
   */
  plain(): string | undefined {
    if (this.value === undefined || this.value === null) return undefined;
    return this.checked(typeof this.value === 'object' ? undefined : String(this.value), 'must be text');
  }

  /** Returns the path of a file or folder, from the folder of the first compose file. */
  file(): string | undefined {
    const text = this.text();
    return text === undefined ? undefined : fileIn(this.scope, text);
  }

  oneOf<T extends string>(allowed: readonly T[]): T | undefined {
    const text = this.text();
    if (text === undefined) return undefined;
    const found = allowed.find((candidate) => candidate === text.toLowerCase());
    return this.checked(found, `${this.quoted} is not one of ${allowed.join(', ')}`);
  }

  flag(): boolean | undefined {
    const text = this.plain()?.toLowerCase();
    if (text === undefined) return undefined;
    if (['true', 'yes', 'on', 'y'].includes(text)) return true;
    if (['false', 'no', 'off', 'n'].includes(text)) return false;
    this.report('must be true or false');
    return undefined;
  }

  number(range: { least?: number; most?: number; whole?: boolean } = {}): number | undefined {
    const text = this.plain()?.trim();
    if (text === undefined) return undefined;
    const { least = 0, most = Number.MAX_SAFE_INTEGER, whole = true } = range;
    const number = text === '' ? Number.NaN : Number(text);
    const fits = Number.isFinite(number) && number >= least && number <= most && (!whole || Number.isInteger(number));
    const upper = most === Number.MAX_SAFE_INTEGER ? 'on' : `to ${most}`;
    const message = `${this.quoted} is not a ${whole ? 'whole ' : ''}number from ${least} ${upper}`;
    return this.checked(fits ? number : undefined, message);
  }

  duration(): string | undefined {
    const text = this.plain();
    if (text === undefined) return undefined;
    const duration = this.checked(parseDuration(text), `${this.quoted} is not a duration such as 10s or 1m30s`);
    return duration === undefined ? undefined : formatDuration(duration);
  }

  bytes(): number | undefined {
    const text = this.plain();
    if (text === undefined) return undefined;
    return this.checked(parseBytes(text), `${this.quoted} is not a size such as 512m or 1.5g`);
  }

  /** Returns a list of texts. A single text counts as a list with one entry. */
  texts(): string[] {
    if (!this.present) return [];
    if (!Array.isArray(this.value)) return present([this.text()]);
    return present(this.items().map((item) => item.text()));
  }

  /** Returns a list whose order doesn't matter: sorted, without duplicates. */
  textSet(): string[] {
    return [...new Set(this.texts())].sort();
  }

  /**
   * Returns a mapping, also from a list of `key=value`, sorted by key. `fallback` returns the value of keys without
   * one.
   */
  textMap(fallback: (key: string, at: Cursor) => string | undefined = () => ''): Record<string, string> {
    const pairs: [string, string | undefined][] = Array.isArray(this.value)
      ? this.items().map((item) => this.splitPair(item, fallback))
      : this.entries().map(([key, entry]) => [key, entry.present ? entry.plain() : fallback(key, entry)]);
    const known = pairs.filter((pair): pair is [string, string] => pair[1] !== undefined);
    return sorted(Object.fromEntries(known));
  }

  private splitPair(
    item: Cursor,
    fallback: (key: string, at: Cursor) => string | undefined,
  ): [string, string | undefined] {
    if (isRecord(item.value)) {
      const [key = 'KEY'] = Object.keys(item.value);
      item.report(`must be text, not a mapping: write ${key}=…, or remove the hyphens of the list`);
      return ['', undefined];
    }
    const text = item.text() ?? '';
    const equals = text.indexOf('=');
    if (equals === -1) return [text, fallback(text, item)];
    const [key, value] = [text.slice(0, equals), text.slice(equals + 1)];
    if (key.endsWith(' ')) item.warn(`the space before = is part of the name; write ${key.trim()}=…`);
    return [key, value];
  }
}

/** Returns true if a refused key asks for nothing: it has an empty list, or the value that is swarm's behaviour. */
function isHarmless({ value }: Cursor, accepted: string | undefined): boolean {
  return typeof value === 'object' ? Array.isArray(value) && value.length === 0 : String(value) === accepted;
}

/** Sorts a record by key, so that equal records have the same JSON. */
export function sorted<T>(record: Record<string, T>): Record<string, T> {
  return Object.fromEntries(Object.entries(record).sort(([one], [other]) => byText(one, other)));
}

/** Compares texts by character code, independent of the locale. */
export function byText(one: string, other: string): number {
  return one < other ? -1 : Number(one > other);
}

/** Removes undefined values from a list. */
export function present<T>(values: readonly (T | undefined)[]): T[] {
  return values.filter((value): value is T => value !== undefined);
}

/** Removes undefined fields from an object. */
export function compact<T extends object>(object: T): T {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as T;
}

/** Spaces that YAML reads as part of a key: it only knows the common space and the tab. */
const SPECIAL_SPACE = /^[\u00a0\u2000-\u200b\u202f\u3000]/;

function unknownKey(key: string, table: SupportTable): string {
  if (SPECIAL_SPACE.test(key))
    return 'starts with a no-break space, perhaps copied from a web page; use ordinary spaces';
  const near = suggest(key, Object.keys(table));
  return near === undefined ? 'unknown key' : `unknown key; did you mean ${near}?`;
}
