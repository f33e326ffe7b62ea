/**
 * Reads .dockerignore as Docker does. Source: the behaviour of moby/patternmatcher 0.6, which makes a regular
 * expression of Go from each pattern. test/matrix/images/dockerignore.test.ts compares this file with the builder.
 */
import { posix } from 'node:path';

interface Rule {
  /** True after `!`: matching paths are included again. */
  isException: boolean;
  /** Matches a path, and everything below it. */
  expression: RegExp;
  /** The last path segment of the pattern. */
  name: string;
  /**
   * The text with which every match begins: `src/` for `src/*.ts`. Empty if the pattern has a `|`, which may mean "or".
   */
  start: string;
}

/** The rules of one ignore file. Its methods take paths relative to the context, with `/`. */
export class IgnoreRules {
  private readonly rules: Rule[];

  /** @param file for messages @throws Error with the line of an invalid pattern */
  constructor(text: string, file = '.dockerignore') {
    const lines = text.split('\n');
    this.rules = lines.flatMap((line, index) => {
      // A # after spaces starts a pattern, not a comment.
      if (line.startsWith('#') || line.trim() === '') return [];
      try {
        return ruleOf(line.trim());
      } catch {
        throw new Error(
          `${file}:${index + 1}: Docker refuses this pattern; write / between folders, and \\[ for a [ in a name`,
        );
      }
    });
  }

  get hasExceptions(): boolean {
    return this.rules.some(({ isException }) => isException);
  }

  /**
   * True if a path is ignored. Of the rules that match the path or a folder above it, the last one wins.
   *
   * BuildKit differs in one respect: after `a/b` and `!a`, it still drops a/b. The builder applies the rules again to
   * the files that it receives, so the image is the same.
   */
  ignores(path: string): boolean {
    return this.rules.findLast(({ expression }) => expression.test(path))?.isException === false;
  }

  /** True if an exception names this very file, as `!.env` does, and not only its folder or a wildcard. */
  asksFor(path: string): boolean {
    return this.rules.some(
      ({ isException, expression, name }) => isException && name === posix.basename(path) && expression.test(path),
    );
  }

  /** Returns false if no exception can include anything of an ignored folder, which then needn't be read. */
  mayIncludeBelow(folder: string): boolean {
    const below = `${folder}/`;
    return this.rules.some(
      ({ isException, start }) => isException && (start.startsWith(below) || below.startsWith(start)),
    );
  }
}

function ruleOf(line: string): Rule {
  const isException = line.startsWith('!');
  const written = isException ? line.slice(1).trim() : line;
  if (written === '') throw new SyntaxError('no pattern');
  const pattern = posix.normalize(written).replaceAll(/^\/|\/$/g, '');
  const expression = new RegExp(`^${expressionOf(pattern)}(?:/|$)`, 'su');
  return { isException, expression, name: posix.basename(pattern), start: pattern.replace(/^.*\|.*|[*?[\\^].*/s, '') };
}

/**
 * Translates a pattern to the source of a regular expression. A pattern without wildcards, apart from `**` at one end,
 * is compared as text. Any other is first translated to Go's syntax as Docker does it, and from there to JavaScript's.
 */
function expressionOf(pattern: string): string {
  // Docker compares plain text directly, also after `**` or before it. So `**.log` matches `a.log`, and `^` is no
  // anchor.
  const [, before = '', text, after] = /^(\*\*\/?)?([^*?[\]\\]*)(\*\*)?$/.exec(pattern) ?? [];
  if (text !== undefined && !(before && after)) {
    const plain = text.replaceAll(/\W/gu, literal);
    if (before === '**') return `.*${plain}`;
    if (before === '**/') return ANY_FOLDERS + plain;
    return after ? `${plain}.*` : plain;
  }
  // Translates the wildcards `**`, `*` and `?`, and escapes `.+(){}$`. An escape such as `\[` and a count such as `{2}`
  // stay. Docker also leaves `|` as it is, so beside a wildcard it means "or".
  const forGo = pattern.replaceAll(/\*\*\/?|\\.|\{\d+(?:,\d*)?\}|[*?.+(){}$]/gsu, (token, at: number) => {
    if (token.startsWith('**')) return at + token.length === pattern.length ? '.*' : ANY_FOLDERS;
    return token.length > 1 ? token : (WILDCARDS[token] ?? `\\${token}`);
  });
  // Translates what JavaScript spells differently: escapes, classes such as `[[:digit:]]`, and a `]` without its `[`.
  return forGo.replaceAll(/\[(?:\[:\w+:\]|\\.|[^\\\]])+\]|\\.|\]/gsu, (token) =>
    token === ']' ? literal(token) : token.replaceAll(/(?<!^)\[:\w+:\]|\\./gsu, fromGo),
  );
}

const ANY_FOLDERS = '(.*/)?';
const WILDCARDS: Partial<Record<string, string>> = { '*': '[^/]*', '?': '[^/]' };

/** Syntax of Go's regular expressions, with its equivalent in JavaScript. */
const ONLY_IN_GO: Partial<Record<string, string>> = {
  '\\a': '\\x07',
  '\\A': '^',
  '\\z': '$',
  '[:alnum:]': 'A-Za-z0-9',
  '[:alpha:]': 'A-Za-z',
  '[:blank:]': ' \\t',
  '[:digit:]': '0-9',
  '[:lower:]': 'a-z',
  '[:punct:]': '!-/:-@[-`{-~',
  '[:space:]': ' \\t-\\r',
  '[:upper:]': 'A-Z',
  '[:xdigit:]': 'A-Fa-f0-9',
};

/** Translates an escape or a character class of Go to JavaScript. Go allows a backslash before any punctuation. */
function fromGo(token: string): string {
  return ONLY_IN_GO[token] ?? (/^\\[\W_]/.test(token) ? literal(token.slice(1)) : token);
}

function literal(character: string): string {
  return `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`;
}
