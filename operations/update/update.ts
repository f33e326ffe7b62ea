/** Updates the operating systems of a swarm's nodes while its services go on: one drained node at a time, the leader last. */
import { commandLine } from '../../core/command-line';
import type { MachineEndpoint, ManagerEndpoint } from '../../core/swarm/endpoints';
import type { Access } from '../access/access';
import { withDefaultLimits, type Limits } from '../access/limits';
import { loggingContext, type MachineLog } from '../context';
import type { DataAccess } from '../data/reader';
import { EngineUpdater } from './engine-updater';
import { managePackages, type PackageUpdates } from './packages';
import { reboot } from './reboot';
import { RollingUpdate } from './rolling-update';

/** The result for a node. `failure`: the error that prevented or interrupted its update. */
export type UpdateResult = { name: string } & ({ updates: PackageUpdates } | { failure: unknown });

export interface UpdatedSwarm {
  access: Access;
  managers: ManagerEndpoint[];
  machineOf: DataAccess['machineOf'];
  /** Timeouts. Default: those of the provider. */
  limits?: Partial<Limits>;
}

/** Finds the available updates on all machines, at the same time. Only changes the lists of packages. */
export async function findUpdates(
  access: Access,
  machines: readonly MachineEndpoint[],
  signal: AbortSignal,
): Promise<UpdateResult[]> {
  return eachOf(machines, async (machine) => {
    const context = loggingContext(machine.name, signal, () => undefined);
    return managePackages(await access.ssh(machine, context), 'look', context);
  });
}

/**
 * Updates machines one after the other, and reboots those that need it. Each is drained first, and may run tasks again when it
 * is Ready. All downloads are done before the first machine is drained. After a failure, the remaining machines are not
 * updated. A machine that an interrupted update has left drained comes first.
 */
export async function updateNodes(
  { access, managers, machineOf, limits: given }: UpdatedSwarm,
  machines: readonly MachineEndpoint[],
  signal: AbortSignal,
  log: MachineLog,
): Promise<UpdateResult[]> {
  // The work starts for all machines at once, and this shared updater lets one machine be changed at a time.
  const updater = new EngineUpdater(access, new RollingUpdate());
  const limits = withDefaultLimits(given);
  return eachOf(machines, async (machine) => {
    const context = loggingContext(machine.name, signal, log);
    let updates: PackageUpdates = { packages: [], rebootFor: [] };
    const prepare = async (): Promise<void> => {
      await managePackages(await access.ssh(machine, context), 'download', context);
    };
    const change = async (): Promise<void> => {
      updates = await managePackages(await access.ssh(machine, context), 'update', context);
      if (updates.rebootFor.length > 0) await reboot(access, machine, context);
    };
    await updater.change(
      {
        machine,
        managers,
        limits,
        machineOf,
        isRunning: true,
        step: 'updating its operating system',
        command: commandLine('update', updater.environment),
        prepare,
        change,
      },
      context,
    );
    return updates;
  });
}

/** Starts `work` for all machines at once, and collects each result or error. */
async function eachOf(
  machines: readonly MachineEndpoint[],
  work: (machine: MachineEndpoint) => Promise<PackageUpdates>,
): Promise<UpdateResult[]> {
  return Promise.all(
    machines.map(async (machine): Promise<UpdateResult> => {
      const { name } = machine;
      return work(machine).then(
        (updates) => ({ name, updates }),
        (failure: unknown) => ({ name, failure }),
      );
    }),
  );
}
