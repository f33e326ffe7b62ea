/**
 * Keeps possible secrets out of a compose file that is written from running services: each is replaced by a variable,
 * whose value goes into a `.env` file.
 */
import { mapValues } from '../../records';
import { Names } from './names';

/** A reference to a variable. Unlike other text, its dollar sign isn't doubled in the file. */
export class Variable {
  constructor(readonly name: string) {}
}

export type Text = string | Variable;

/** Words in the names of settings and options that have a secret as their value. */
const SECRET_WORD =
  /passw|pass\b|pwd\b|secret|token|credential|basicauth|authorization|(?:api|access|private)[ _.-]?key/i;

const SECRET_FORMS = [
  // A URL with a login or a token, and a connection string of Go's MySQL driver.
  /:\/\/[^\s/@]+@|@(?:tcp|unix)\(/,
  // A password in a command: `mysqldump -u root -pPASS` and `redis-cli -a PASS`.
  /\b(?:mysql|mariadb)\w*\s(?:.*\s)?-p\S/,
  /\bredis-cli\s(?:.*\s)?-a\s/,
  // Whoever has the address of a webhook may use it.
  /:\/\/hooks\.|\/webhooks?\/\S/,
];

/** Shorter passwords aren't searched for in commands and labels, as they are too likely to occur in ordinary words. */
const SHORTEST_SECRET = 4;

/** True if a text seems to contain a password or key. A path under /run/secrets doesn't count. */
export function looksSecret(text: string): boolean {
  return SECRET_WORD.test(text.replaceAll(/\/run\/secrets\b\S*/g, '')) || SECRET_FORMS.some((form) => form.test(text));
}

export class Variables {
  private readonly values = new Map<string, string>();
  private readonly names = new Names();
  /** Values of environment variables with names such as DB_PASSWORD. Any text that contains one is hidden too. */
  private readonly passwords: string[];

  /** @param environment names and values in the environments of all services of the stack */
  constructor(environment: readonly (readonly [string, string])[]) {
    // A value that starts with a slash is taken for a path, as in DB_PASSWORD_FILE=/run/secrets/db.
    this.passwords = environment
      .filter(([name, value]) => looksSecret(name) && value.length >= SHORTEST_SECRET && !value.startsWith('/'))
      .map(([, value]) => value);
  }

  /**
   * Returns a new variable for a value, unless the value is empty.
   * @param nameWords `['web', 'token']` gives the name WEB_TOKEN
   */
  hide(nameWords: readonly string[], value: string): Text {
    if (value === '') return value;
    const words = nameWords.join('_').toUpperCase();
    const name = this.names.take(words.replaceAll(/\W+/g, '_').replace(/^(?=\d)/, '_'));
    this.values.set(name, value);
    return new Variable(name);
  }

  /** Hides the values of labels or options that look secret. */
  inRecord(owner: string, record: Readonly<Record<string, string>> = {}): Record<string, Text> {
    return mapValues(record, (value, key) =>
      looksSecret(key) || this.isSecret(value) ? this.hide([owner, key], value) : value,
    );
  }

  /** Hides the words of a command that look secret, or follow an option such as --password. */
  inCommand(nameWords: readonly string[], words: readonly string[] = []): Text[] {
    return words.map((word, index) => {
      const before = words[index - 1] ?? '';
      const isOption = (text: string): boolean => /^--?[a-z][a-z-]*$/.test(text);
      const isRedisPassword = before === '-a' && words.includes('redis-cli');
      const followsSecretOption = isRedisPassword || (isOption(before) && looksSecret(before));
      const isMysqlPassword = /^-p./.test(word) && words.some((other) => /^(?:mysql|mariadb)/.test(other));
      if (followsSecretOption || isMysqlPassword) return this.hide(nameWords, word);
      // An option without a value, such as `--password`, looks secret but isn't.
      if (isOption(word) || !this.isSecret(word)) return word;
      return this.hide(nameWords, word);
    });
  }

  /** The text of the `.env` file; undefined if there are no variables. */
  get file(): string | undefined {
    if (this.values.size === 0) return undefined;
    return [...this.values].map(([name, value]) => `${name}=${quoted(value)}\n`).join('');
  }

  private isSecret(text: string): boolean {
    return looksSecret(text) || this.passwords.some((password) => text.includes(password));
  }
}

const ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r' };

/** Returns a value in the syntax of `.env` files; see load/dotenv.ts. */
function quoted(value: string): string {
  if (/^[\w./:@,+=-]+$/.test(value)) return value;
  if (!/['\\\n\r]/.test(value)) return `'${value}'`;
  return `"${value.replaceAll(/["\\$\n\r]/g, (character) => ESCAPES[character] ?? `\\${character}`)}"`;
}
