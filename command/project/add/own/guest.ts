/**
 * Removes the published ports of a compose file that `add` adds to a guest. Only the owner of a swarm may open ports.
 * The user's file stays as it is: a second file, such as `compose.guest.yaml`, is merged over it and resets `ports`.
 */
import * as path from 'node:path';
import { stringify } from 'yaml';
import type { StackModel } from '../../../../core/compose/model';
import { section } from './notes';

/** The second compose file, and the lines that tell the user about it. */
export interface PortReset {
  /** Path in the project. */
  file: string;
  text: string;
  notes: string[];
}

/**
 * Returns the second compose file, for the caller to write; undefined for a stack without ports.
 * @param compose path of its compose file in the project
 * @param stack its name as the environment file has it
 */
export function resetPorts(compose: string, stack: string, { services }: StackModel): PortReset | undefined {
  const publishing = Object.entries(services).filter(([, { ports }]) => ports.length > 0);
  if (publishing.length === 0) return undefined;
  const { dir, name, ext } = path.parse(compose);
  const file = path.join(dir, `${name}.guest${ext}`);
  const resets = publishing.map(([service]) => `  ${stringify(service).trim()}:\n    ports: !reset []\n`);
  return {
    file,
    text: `# Only the owner of the swarm opens ports. Neither a site nor a tunnel needs one.\nservices:\n${resets.join('')}`,
    notes: section(
      `A guest publishes no ports, so ${file} removes them.\nTo serve a web service, add its line under https.sites:`,
      publishing.map(([service, { ports }]) => `<host name>: ${stack}_${service}:${ports[0]?.target}`),
    ),
  };
}
