/** Formats the location of a setting for messages. */
import { CONFIG_KEY } from './environment-file';

/**
 * Returns the source and the path of a setting: `Pulumi.dev.yaml: swarm:environment.nodes[0]` for a file, and
 * `environment dev: nodes[0]` for a program.
 * @param source the environment file, or `environment <name>` if the program passes the environment itself
 */
export function locationIn(source: string, path: string): string {
  const isFile = source.endsWith('.yaml');
  const prefix = isFile ? [source, CONFIG_KEY] : [source];
  if (path === '') return prefix.join(': ');
  return isFile ? `${prefix.join(': ')}.${path}` : `${source}: ${path}`;
}

/** Formats a path: `nodes[2].labels`. */
export function pathText(path: readonly PropertyKey[]): string {
  return path.reduce<string>((text, key) => {
    if (typeof key === 'number') return `${text}[${key}]`;
    // A domain contains dots, so it is quoted, as `pulumi config set --path` expects.
    if (text === 'https.sites') return `${text}["${String(key)}"]`;
    return text === '' ? String(key) : `${text}.${String(key)}`;
  }, '');
}
