/**
 * The new stacks and nodes that a run has begun to create. Pulumi records a resource only when its creation ends, so
 * after a kill, they would look like somebody else's: a change would be refused as a takeover, and a removal would
 * leave them in the swarm. The provider notes them in a file, from which the command puts them into the state.
 */
import { appendFileSync, existsSync } from 'node:fs';
import { readText } from './read-text';

/** The environment variable with the path of the file. Plain `pulumi` doesn't set it. */
export const BEGUN_RESOURCES_VARIABLE = 'SWARM_BEGUN_STACKS';

/** The outputs for a node whose join hasn't ended. If `nodeId` is empty, the provider finds the node by its address. */
export const UNFINISHED_NODE = {
  nodeId: '',
  state: 'disconnected',
  availability: 'active',
  labels: {},
  hostname: '',
  engineVersion: '',
} as const;

export function noteBegunResource(urn: string): void {
  const file = process.env[BEGUN_RESOURCES_VARIABLE];
  if (file && existsSync(file)) appendFileSync(file, `${urn}\n`, { flush: true });
}

/** Returns the URNs that the file lists. */
export function readBegunResources(file: string): string[] {
  const read = readText(file);
  return 'text' in read ? read.text.split('\n').filter((line) => line.startsWith('urn:')) : [];
}
