import * as path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isRegularFile, type Read } from '../read-text';
import { parseWithFiles } from './files';
import { parseDotenv } from './load/dotenv';
import { PROFILES_VARIABLE } from './load/profiles';
import type { ComposeFile, ParsedCompose } from './parse';

/**
 * Returns a problem if a `.env` file lies beside the compose file, isn't read, and would change a value if it were.
 * Docker compose reads that file by itself. Here the stack has to name it in `variablesFrom`, as a laptop's passwords
 * must not reach production. A stack that sets `variablesFrom`, even to an empty list, gets no problem.
 */
export function unreadVariables(
  compose: ComposeFile,
  parsed: ParsedCompose,
  readText: (file: string) => Read,
): string | undefined {
  const file = path.join(path.dirname(compose.file), '.env');
  // Only a regular file is read: password managers provide `.env` as a pipe, and ask the user when it is read.
  if (compose.file === '' || compose.variablesFrom !== undefined || !isRegularFile(file)) return undefined;
  const read = readText(file);
  // The variables that the compose files use, and that the stack doesn't set itself.
  const unset = new Set(parsed.root.source.uses.flatMap(({ names }) => names));
  if (parsed.profiles.size > 0) unset.add(PROFILES_VARIABLE);
  for (const name of [...Object.keys(compose.variables ?? {}), ...(compose.unknown ?? [])]) unset.delete(name);
  const entries = 'text' in read && unset.size > 0 ? parseDotenv(read.text) : [];
  const namesInFile = entries.filter((entry) => 'name' in entry).map(({ name }) => name);
  const names = new Set(namesInFile.filter((name) => unset.has(name)));
  if (names.size === 0) return undefined;
  const withFile = parseWithFiles({ ...compose, variablesFrom: ['.env'] }, readText);
  if (isDeepStrictEqual([withFile.root.value, withFile.model], [parsed.root.value, parsed.model])) return undefined;
  return `${file} sets ${[...names].join(', ')}, but isn't read; to use its values, also in running services, set \`variablesFrom: ${file}\`; to go without them, \`variablesFrom: []\``;
}
