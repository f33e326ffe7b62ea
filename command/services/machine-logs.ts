/**
 * The fallback of `logs` for a swarm that has no quorum, or sends no lines: asks Docker on each machine for the logs of
 * its containers of the service or stack.
 */
import { commandLine } from '../../core/command-line';
import { STACK_LABEL } from '../../core/compose/objects';
import { EngineApi } from '../../core/docker/engine-api';
import { Failure, firstLineOf } from '../../core/errors';
import { SERVICE_LABEL } from '../../core/swarm/data/unnamed';
import type { MachineEndpoint } from '../../core/swarm/endpoints';
import { type TaskContainer, taskContainerOf } from '../../core/swarm/examination/task-containers';
import { hasMixedVersions, versionById } from '../../core/swarm/releases/task-versions';
import { within } from '../../core/time-limit';
import type { ExaminationAccess } from '../../operations/examination';
import { printError } from '../terminal/print';
import { type LogOptions, type LogSource, printSources } from './log-sources';

/** Time for a login, and the list of containers. */
const MACHINE_SECONDS = 6;

interface Source extends TaskContainer {
  api: EngineApi;
  /** The id of the container's task, with which its name ends. */
  task: string;
}

/** @param name of a service or of a stack @param reason why the swarm isn't asked */
export async function printMachineLogs(
  machines: readonly MachineEndpoint[],
  name: string,
  options: LogOptions,
  access: ExaminationAccess,
  reason: string,
): Promise<void> {
  const { signal } = access;
  const byMachine = await Promise.all(
    machines.map((machine) => sourcesOn(machine, name, access).catch(() => undefined)),
  );
  signal.throwIfAborted();
  const unreachable = machines.filter((_, index) => !byMachine[index]).map((machine) => machine.name);
  const sources = byMachine.flatMap((ofMachine) => ofMachine ?? []);
  const lacking = unreachable.length > 0 ? `; Docker doesn’t answer on ${unreachable.join(', ')}` : '';
  if (sources.length === 0) {
    const cause = `${reason}, and no machine shows a container of ${name}${lacking}`;
    throw new Failure({ cause, fix: `see what is wrong, and what runs: ${commandLine('status', access.environment)}` });
  }
  const severity = unreachable.length > 0 ? 'error' : 'warning';
  printError(`${severity}: ${reason}, so these lines come from the machines${lacking}`);
  if (unreachable.length > 0) process.exitCode = 1;

  const isMixed = hasMixedVersions(
    sources.map((source) => ({ replica: replicaOf(source, name), version: source.task })),
  );
  // If a replica has had several tasks, the label also has the task's id. Only the managers know its release number.
  const labelOf = (source: Source): string =>
    isMixed ? `${replicaOf(source, name)} ${versionById(source.task)}` : replicaOf(source, name);
  const width = Math.max(...sources.map((source) => labelOf(source).length));
  const logs = sources.map((source): LogSource => ({
    read: () => source.api.containerLog(source.id, options, signal),
    labelOf: () => labelOf(source).padEnd(width),
    onError: (error) => {
      printError(`error: ${firstLineOf(error)}`);
      process.exitCode = 1;
    },
  }));
  await printSources(logs, options, signal);
}

/**
 * Names a container by its node and replica, as in `node2 1`. In the log of a stack, its service comes first.
 * @param name of the service or stack that the user has asked for
 */
function replicaOf({ api, service, replica }: Source, name: string): string {
  return [service === name ? '' : `${service} `, api.machine, replica ?? ''].filter(Boolean).join(' ');
}

/** Lists a machine's containers of the service or stack, with those that have ended. */
function sourcesOn(machine: MachineEndpoint, name: string, access: ExaminationAccess): Promise<Source[]> {
  return within({ seconds: MACHINE_SECONDS, signal: access.signal }, async (signal) => {
    const api = new EngineApi(await access.logIn(machine));
    const containers = await api.allContainers({ label: [SERVICE_LABEL] }, { signal });
    return containers
      .filter(({ Labels }) => Labels?.[SERVICE_LABEL] === name || Labels?.[STACK_LABEL] === name)
      .map((container) => ({ ...taskContainerOf(container), api, task: container.Names[0]?.split('.').at(-1) ?? '' }));
  });
}
