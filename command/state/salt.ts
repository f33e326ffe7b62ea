/**
 * Adds and removes the encryption salt that Pulumi needs in an environment file. Pulumi itself would rewrite the whole
 * file without its comments; this changes nothing else.
 */
import { realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { parseEnvironmentFile } from '../../config/file/environment-file';
import { requireBytes } from '../../core/read-text';
import { decodeText } from '../../core/text-encoding';

const KEY = 'encryptionsalt';

/** Returns the salt in an environment file, if there is one. */
export function saltIn(text: string): string | undefined {
  const salt = parseEnvironmentFile(text)[KEY];
  return typeof salt === 'string' ? salt : undefined;
}

/**
 * Adds the salt on a separate line, or after the first brace of a file in flow style.
 * @throws RangeError if that isn't possible without changing anything else
 */
export function withSalt(text: string, salt: string): string {
  const before = parseEnvironmentFile(text);
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const end = text === '' || text.endsWith('\n') ? '' : newline;
  const ways = [
    `${text}${end}${KEY}: ${salt}${newline}`,
    // If the file ends with a document marker or a multi-line string, the line is added at the top.
    text.replace(/^(?=[^\s#%-])/m, `${KEY}: ${salt}${newline}`),
    text.replace('{', `{"${KEY}": "${salt}", `),
  ];
  const changed = ways.find((way) => holds(way, { ...before, [KEY]: salt }));
  if (changed === undefined)
    throw new RangeError(`can't add the line "${KEY}: ${salt}" automatically; add it yourself`);
  return changed;
}

/** Reverts {@link withSalt}. Files with encrypted values keep the salt, which is needed to decrypt them. */
export function withoutSalt(text: string): string {
  const { [KEY]: salt, ...others } = parseEnvironmentFile(text);
  if (salt === undefined || JSON.stringify(others).includes('"secure":')) return text;
  const ways = [
    text.replace(new RegExp(`^${KEY}:.*\\n?`, 'm'), ''),
    text.replace(new RegExp(`"${KEY}": "[^"]*", `), ''),
  ];
  return ways.find((way) => holds(way, others)) ?? text;
}

function holds(text: string, wanted: Record<string, unknown>): boolean {
  try {
    return isDeepStrictEqual(parseEnvironmentFile(text), wanted);
  } catch {
    return false;
  }
}

/** Edits a file atomically, in its encoding, and only if its text changes. */
export function editFile(file: string, edit: (text: string) => string): void {
  const decoded = decodeText(requireBytes(file));
  if (!decoded) throw new Error(`${file}: not text in UTF-8; save it in that encoding`);
  const text = edit(decoded.text);
  if (text === decoded.text) return;
  const place = realpathSync(file);
  const partial = `${place}.${process.pid}`;
  writeFileSync(partial, decoded.encode(text), { mode: statSync(place).mode });
  renameSync(partial, place);
}
