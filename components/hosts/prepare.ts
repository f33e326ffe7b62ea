import * as pulumi from '@pulumi/pulumi';
import { isKnown } from '../known-outputs';
import type { Machine } from '../machines';
import type { ComponentOptions } from '../options';
import type { NfsService, Preflight } from '../resources';
import { Host, type HostArgs } from './host';
import { HostPlan, type HostSettings, type OwnSettings } from './plan';

/** A machine and its individual settings. */
interface Unprepared extends OwnSettings {
  name: string;
  machine: Machine;
}

export interface PrepareArgs extends Pick<HostArgs, 'preflight' | 'engine' | 'managers' | 'limits' | 'after'> {
  /** Settings for all hosts. Default: only what a swarm needs. */
  settings?: HostSettings;
  /** File system to mount from if no host exports folders and no other server is set. Default: none. */
  files?: NfsService;
}

/**
 * Prepares the machines of an environment. The NFS server comes first, as the other hosts mount its folders.
 * @param environment name of the environment
 * @returns the machines in the same order, with their hosts
 */
export function prepareHosts<M extends Unprepared>(
  environment: string,
  machines: readonly M[],
  { settings = {}, files, after: ofAll = [], ...shared }: PrepareArgs,
  options?: ComponentOptions,
): (M & { host: Host })[] {
  const all = machines.map(({ machine }) => machine);
  const plan = new HostPlan(environment, settings, files, options);
  const declared = declareMachines(shared.preflight, all);
  const make = ({ name, machine, ...own }: Unprepared, after: HostArgs['after'] = []): Host =>
    new Host(name, { machine, ...shared, after: [declared, ...ofAll, ...after], ...plan.of(machine, own) }, options);
  const server = machines.find(({ name }) => plan.isServer(name));
  const serverHost = server && make(server);
  const after = serverHost?.memberSetup && [serverHost.memberSetup];
  return machines.map((one) => ({ ...one, host: serverHost && one === server ? serverHost : make(one, after) }));
}

/**
 * Tells the provider which machines there are, as hosts need to know each other: with `--target`, Pulumi asks it nothing
 * about the preflight, from which it knows them otherwise.
 * @returns the preflight, once that is done: for hosts to depend on
 */
async function declareMachines(preflight: Preflight, machines: readonly Machine[]): Promise<Preflight> {
  if (pulumi.runtime.isDryRun()) return preflight;
  const reached = machines.map(({ name, connection: { host, port, hostKey } }) => {
    return { name, connection: { host, port, hostKey } };
  });
  const args = { machines: reached, found: preflight.found };
  // If one of the outputs fails, `invoke` would print that error once more, with a stack trace.
  await isKnown(pulumi.output(args));
  await pulumi.runtime.invoke('swarm:index:tellMachines', args, { parent: preflight });
  return preflight;
}
