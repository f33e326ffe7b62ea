import * as pulumi from '@pulumi/pulumi';
import type { Machine } from '../machines';
import type { Preflight } from '../resources';

/**
 * Tells the provider which machines there are, as hosts are told of one another: with `--target`, Pulumi asks it nothing
 * about the preflight, from which it knows them otherwise.
 * @returns the preflight, once that is done: for hosts to depend on
 */
export async function tellMachines(preflight: Preflight, machines: readonly Machine[]): Promise<Preflight> {
  if (pulumi.runtime.isDryRun()) return preflight;
  const reached = machines.map(({ name, connection: { host, port, hostKey } }) => {
    return { name, connection: { host, port, hostKey } };
  });
  const told = { machines: reached, found: preflight.found };
  await pulumi.runtime.invoke('swarm:index:tellMachines', told, { parent: preflight });
  return preflight;
}
