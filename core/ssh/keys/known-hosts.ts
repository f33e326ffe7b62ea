import { createHmac } from 'node:crypto';
import { KEY_TYPES } from './host-key';

interface Line {
  /** Line number in the file. */
  index: number;
  type: string;
  key: string;
}

/**
 * Looks up host keys in a known_hosts file. The text is parsed only once, as there may be as many lookups as machines.
 * Format: sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT". Hashed names are supported.
 */
export class KnownHosts {
  private readonly named = new Map<string, Line[]>();
  private readonly patterns: (Line & { matches(name: string): boolean })[] = [];
  private readonly hashed = new Set<Line & { salt: Buffer; hash: string }>();
  private readonly cache = new Map<string, string[]>();

  /** @param marker reads only the lines that start with this word. Default: only the lines without an `@` word */
  constructor(text: string, marker?: '@revoked' | '@cert-authority') {
    if (marker !== undefined && !text.includes(marker)) return;
    for (const [index, line] of text.split('\n').entries()) {
      const words = line.trim().split(/\s+/);
      const lineMarker = words[0]?.startsWith('@') ? words.shift() : undefined;
      const [names = '', type = '', key = ''] = words;
      if (lineMarker === marker && KEY_TYPES.includes(type)) this.add(names, { index, type, key });
    }
  }

  /** Returns the host keys of a machine as `<type> <base64>`, the preferred one first. */
  keysOf(host: string, port: number): string[] {
    const name = (port === 22 ? host : `[${host}]:${port}`).toLowerCase();
    const known = this.cache.get(name) ?? this.find(name);
    this.cache.set(name, known);
    return known;
  }

  private add(names: string, line: Line): void {
    if (names.startsWith('|1|')) {
      // Format: `|1|<salt>|<HMAC-SHA1 of the name>`, both in base64.
      const [, , salt = '', hash = ''] = names.split('|');
      this.hashed.add({ ...line, salt: Buffer.from(salt, 'base64'), hash });
    } else if (/[*?!]/.test(names)) {
      this.patterns.push({ ...line, matches: matcher(names) });
    } else {
      for (const name of new Set(names.toLowerCase().split(','))) {
        const lines = this.named.get(name);
        if (lines) lines.push(line);
        else this.named.set(name, [line]);
      }
    }
  }

  private find(name: string): string[] {
    const lines = [
      ...(this.named.get(name) ?? []),
      ...this.patterns.filter((line) => line.matches(name)),
      ...this.findHashed(name),
    ];
    return lines
      .sort((one, other) => KEY_TYPES.indexOf(one.type) - KEY_TYPES.indexOf(other.type) || one.index - other.index)
      .map(({ type, key }) => `${type} ${key}`);
  }

  /**
   * Finds lines with a hashed name. Each hash stands for one name, so matching lines are removed from later searches.
   */
  private findHashed(name: string): Line[] {
    const lines = [...this.hashed].filter(
      ({ salt, hash }) => createHmac('sha1', salt).update(name).digest('base64') === hash,
    );
    for (const line of lines) this.hashed.delete(line);
    return lines;
  }
}

function matcher(names: string): (name: string) => boolean {
  const patterns = names.toLowerCase().split(',');
  const excluded = patterns.filter((pattern) => pattern.startsWith('!')).map((pattern) => glob(pattern.slice(1)));
  const included = patterns.filter((pattern) => !pattern.startsWith('!')).map(glob);
  const isAmong = (expressions: RegExp[], name: string): boolean => expressions.some((one) => one.test(name));
  return (name) => !isAmong(excluded, name) && isAmong(included, name);
}

function glob(pattern: string): RegExp {
  const escaped = RegExp.escape(pattern).replaceAll('\\*', '.*').replaceAll('\\?', '.');
  return new RegExp(`^${escaped}$`);
}
