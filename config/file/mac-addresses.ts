import * as z from 'zod';
import { readText } from '../../core/read-text';
import { environmentIn, parseEnvironmentFile } from './environment-file';

const withNodes = z.object({ nodes: z.array(z.object({ name: z.string(), macAddress: z.string().optional() })) });

/**
 * Reads `macAddress` of the nodes from an environment file, by name. It isn't in the state, so that it can be added while the
 * machines are off. Empty if a program declares the nodes itself.
 * @throws Failure (`environment-file`)
 */
export function declaredMacAddresses(file: string): Map<string, string | undefined> {
  const read = readText(file);
  const { data } = withNodes.safeParse('text' in read ? environmentIn(parseEnvironmentFile(read.text)) : undefined);
  return new Map(data?.nodes.map(({ name, macAddress }) => [name, macAddress]));
}
