/** Formats the places of settings for messages. */
import { CONFIG_KEY } from './environment-file';

/**
 * Formats a place in an environment. In a file, places are relative to the value of `swarm:environment`.
 * @param source the environment file, or `environment <name>` if the program passes the environment itself
 */
export function placeIn(source: string, path: string): string {
  const isFile = source.endsWith('.yaml');
  const above = isFile ? [source, CONFIG_KEY] : [source];
  if (path === '') return above.join(': ');
  return isFile ? `${above.join(': ')}.${path}` : `${source}: ${path}`;
}

/** Formats a path: `nodes[2].labels`. */
export function pathText(path: readonly PropertyKey[]): string {
  return path.reduce<string>((text, part) => {
    if (typeof part === 'number') return `${text}[${part}]`;
    // A domain contains dots, so it is quoted, as `pulumi config set --path` expects.
    if (text === 'https.sites') return `${text}["${String(part)}"]`;
    return text === '' ? String(part) : `${text}.${String(part)}`;
  }, '');
}
