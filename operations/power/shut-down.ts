/** Switches the machines of a swarm off: workers first, then managers, the leader last. */
import { type ApiNode } from '../../core/docker/types';
import { messageOf, StepError, withFix } from '../../core/errors';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { hostnameOf, isManager, isReady } from '../../core/swarm/nodes';
import { type Access } from '../access/access';
import { waitUntil, type Observation } from '../access/wait';
import { type StepContext, loggingContext, type MachineLog } from '../context';
import { powerCommand } from './power-command';

/** Time for an operating system to shut down, in seconds. systemd waits 90 s for a service that hangs. */
const SHUT_DOWN_SECONDS = 180;
/** Time for an answer, in seconds: a machine that shuts down may leave its connection open without answering. */
const ANSWER_SECONDS = 5;

/**
 * Returns the groups in which machines are switched off, one group after the other. The leader is alone in the last one,
 * because it has the newest state of the swarm.
 * @param nodes as a manager sees them; empty if no manager answers
 */
export function shutDownGroups<Machine extends { name: string; role: string }>(
  machines: readonly Machine[],
  nodes: readonly ApiNode[],
): Machine[][] {
  const leader = nodes.find((node) => isManager(node) && node.ManagerStatus?.Leader);
  const last = leader && hostnameOf(leader);
  const workers = machines.filter(({ name, role }) => role !== 'manager' && name !== last);
  const managers = machines.filter(({ name, role }) => role === 'manager' && name !== last);
  const groups = [workers, managers, machines.filter(({ name }) => name === last)];
  return groups.filter(({ length }) => length > 0);
}

/** The machines that have received the command to power off, in this run or an earlier one. */
export interface PowerLog {
  switchedOff: readonly string[];
  noteSwitchedOff: (name: string) => void;
}

export interface ShutDownResult {
  /** Why machines could not be switched off, each with its name. */
  failures: string[];
  /** Names of the machines that never got the command, and may be running. */
  unreachable: string[];
}

/** Switches machines off, all at the same time, and waits until none of them answers. */
export async function shutDown(
  access: Access,
  machines: readonly MachineEndpoint[],
  record: PowerLog,
  signal: AbortSignal,
  log: MachineLog,
): Promise<ShutDownResult> {
  const result: ShutDownResult = { failures: [], unreachable: [] };
  await Promise.all(
    machines.map(async (machine) => {
      const { name } = machine;
      try {
        const isOff = await powerOff(access, machine, record, loggingContext(name, signal, log));
        log(name, isOff ? 'is off' : "can't be reached");
        if (!isOff) result.unreachable.push(name);
      } catch (error) {
        signal.throwIfAborted();
        result.failures.push(messageOf(error));
      }
    }),
  );
  return result;
}

/** Returns the error message for machines that never got the command. @param nodes as a manager saw them before */
export function unreachableError(names: readonly string[], nodes: readonly ApiNode[]): string {
  const ready = new Set(nodes.filter(isReady).map(hostnameOf));
  const listed = names.map((name) => (ready.has(name) ? `${name} (the swarm saw it running)` : name));
  return withFix(
    `it is unknown whether these machines are off, as they can't be reached: ${listed.join(', ')}`,
    'check them before you cut the power; or make them reachable over SSH, then run this again',
  );
}

/** Switches a machine off. @returns false if it is unreachable, and no earlier run has switched it off */
async function powerOff(
  access: Access,
  machine: MachineEndpoint,
  record: PowerLog,
  context: StepContext,
): Promise<boolean> {
  const run = async (endpoint: MachineEndpoint, step: string, command: string): Promise<void> => {
    const ssh = await access.ssh(endpoint, { ...context, status: () => undefined });
    await ssh.run(step, command, { signal: context.signal, timeoutSeconds: ANSWER_SECONDS });
  };
  try {
    await run(machine, 'switching it off', powerCommand('poweroff'));
  } catch (error) {
    const code = error instanceof StepError ? error.code : 'failed';
    if (code === 'unreachable') return record.switchedOff.includes(machine.name);
    // Without an answer, the machine may be shutting down already. A refused login or another host key is an error.
    if (code !== 'dropped' && code !== 'time-limit') throw error;
  }
  record.noteSwitchedOff(machine.name);
  const wait = {
    machine: machine.name,
    step: 'it to be off',
    limitSeconds: SHUT_DOWN_SECONDS,
    fix: 'check the machine’s screen or console for what blocks the shutdown',
  };
  // More tries for each check would only take time.
  const once = { ...machine, connection: { ...machine.connection, dialErrorLimit: 1 } };
  await waitUntil({ ...wait, intervalMs: 1000 }, context, async (): Promise<Observation<true>> => {
    try {
      await run(once, 'checking whether it is off', 'true');
      return { pending: 'it still answers' };
    } catch (error) {
      context.signal.throwIfAborted();
      // A machine that drops the connection or refuses the login is still shutting down.
      const isOff = error instanceof StepError && ['unreachable', 'time-limit'].includes(error.code);
      return isOff ? { done: true } : { pending: 'it is shutting down' };
    }
  });
  return true;
}
