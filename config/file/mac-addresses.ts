/** Reads the MAC addresses by which the command `on` wakes machines (Wake-on-LAN). */
import * as z from 'zod';
import { readText } from '../../core/read-text';
import { environmentIn, parseEnvironmentFile } from './environment-file';

const withNodes = z.object({ nodes: z.array(z.object({ name: z.string(), macAddress: z.string().optional() })) });

/**
 * Returns `macAddress` of each node, by the node's name. It is read from the environment file and not from the state,
 * so that a user can add it while the machines are off. The result is empty if a program declares the nodes itself.
 * @throws Failure (`environment-file`)
 */
export function declaredMacAddresses(file: string): Map<string, string | undefined> {
  const read = readText(file);
  const { data } = withNodes.safeParse('text' in read ? environmentIn(parseEnvironmentFile(read.text)) : undefined);
  return new Map(data?.nodes.map(({ name, macAddress }) => [name, macAddress]));
}
