import * as path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isRegularFile, type Read } from '../read-text';
import { parseWithFiles } from './files';
import { parseDotenv } from './load/dotenv';
import { PROFILES_VARIABLE } from './load/profiles';
import type { ComposeFile, ParsedCompose } from './parse';

/**
 * Returns a problem if a `.env` file beside the compose file would change a value. Docker compose reads it by itself, but
 * a laptop's passwords must not reach production. A stack that sets `variablesFrom` has made its choice.
 */
export function unreadVariables(
  compose: ComposeFile,
  parsed: ParsedCompose,
  readText: (file: string) => Read,
): string | undefined {
  const file = path.join(path.dirname(compose.file), '.env');
  // Password managers provide it as a pipe, and ask the user when it is read.
  if (compose.file === '' || compose.variablesFrom !== undefined || !isRegularFile(file)) return undefined;
  const read = readText(file);
  const used = new Set(parsed.root.source.uses.flatMap(({ names }) => names));
  if (parsed.profiles.size > 0) used.add(PROFILES_VARIABLE);
  for (const name of [...Object.keys(compose.variables ?? {}), ...(compose.unknown ?? [])]) used.delete(name);
  const entries = 'text' in read && used.size > 0 ? parseDotenv(read.text) : [];
  const names = new Set(entries.flatMap((entry) => ('name' in entry && used.has(entry.name) ? [entry.name] : [])));
  if (names.size === 0) return undefined;
  const other = parseWithFiles({ ...compose, variablesFrom: ['.env'] }, readText);
  if (isDeepStrictEqual([other.root.value, other.model], [parsed.root.value, parsed.model])) return undefined;
  return `${file} sets ${[...names].join(', ')}, but isn't read; to use its values, also in running services, set \`variablesFrom: ${file}\`; to go without them, \`variablesFrom: []\``;
}
