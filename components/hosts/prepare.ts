import type { Machine } from '../machines';
import type { ComponentOptions } from '../options';
import type { NfsService } from '../resources';
import { Host, type HostArgs } from './host';
import { tellMachines } from './known-machines';
import { HostPlan, type HostSettings, type OwnSettings } from './plan';

/** A machine and its individual settings. */
interface Unprepared extends OwnSettings {
  name: string;
  machine: Machine;
}

export interface PrepareArgs extends Pick<HostArgs, 'preflight' | 'engine' | 'managers' | 'limits'> {
  /** Settings for all hosts. */
  settings: HostSettings;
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
  { settings, files, ...shared }: PrepareArgs,
  options?: ComponentOptions,
): (M & { host: Host })[] {
  const all = machines.map(({ machine }) => machine);
  const plan = new HostPlan(environment, settings, all, shared.preflight, files, options);
  const told = tellMachines(shared.preflight, all);
  const make = ({ name, machine, ...own }: Unprepared, after: HostArgs['after'] = []): Host =>
    new Host(name, { machine, ...shared, after: [told, ...after], ...plan.of(machine, own) }, options);
  const server = machines.find(({ name }) => plan.isServer(name));
  const serverHost = server && make(server);
  const after = serverHost?.told && [serverHost.told];
  return machines.map((one) => ({ ...one, host: serverHost && one === server ? serverHost : make(one, after) }));
}
