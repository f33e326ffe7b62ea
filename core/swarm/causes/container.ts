/** Finds out from a task's container why it has ended, or doesn't become ready. */
import type { ApiContainer, ApiTask } from '../../docker/types';
import { printable } from '../../text/printable';
import { sizeText } from '../../text/sizes';
import type { Cause } from '../cause';
import { aliasesOf, hasHealthCheck } from '../services/tasks';
import { isOwnName, namesHost } from '../services/hostnames';

/** 128 + SIGKILL. */
const KILLED = 137;

/** Source: Dockerfile reference, HEALTHCHECK. */
const DEFAULT_RETRIES = 3;

const LONGEST_OUTPUT = 300;

/**
 * Returns the first cause that applies: the kernel has killed the container for lack of memory; its health check fails;
 * it was killed while it had a memory limit, and so has probably run out of memory too.
 * @param container undefined if it can't be read
 */
export function causeInContainer(task: ApiTask, node: string, container?: ApiContainer): Cause | undefined {
  const limit = task.Spec.Resources?.Limits?.MemoryBytes;
  if (container?.State.OOMKilled && !container.State.Running) return outOfMemory(node, limit, 'was killed');
  const unhealthy = container && failingHealthCheck(container, task);
  if (unhealthy) return { cause: unhealthy.cause, fix: unhealthy.fix };
  // `OOMKilled` may be unset: Docker misses the kernel's event if the container ends at once (1 in 4 on Docker 28).
  const isKilled = task.Status.ContainerStatus?.ExitCode === KILLED && !task.Status.Err?.includes('unhealthy');
  return isKilled && limit ? outOfMemory(node, limit, 'was probably killed') : undefined;
}

/** True if swarm or the kernel has ended a task's process. */
export function wasKilled({ Status: { State, Err = '', ContainerStatus } }: ApiTask): boolean {
  return State === 'failed' && (ContainerStatus?.ExitCode === KILLED || Err.includes('unhealthy'));
}

function outOfMemory(node: string, limit: number | undefined, killed: string): Cause {
  if (!limit) {
    return {
      cause: `it ${killed} because ${node} ran out of memory`,
      fix: `give ${node} more memory, or set deploy.resources.reservations.memory so that swarm chooses a node with room`,
    };
  }
  // Compose files count in powers of two.
  const size = limit % 2 ** 20 === 0 ? `${limit / 2 ** 20}M` : sizeText(limit);
  return {
    cause: `it ${killed} at its memory limit of ${size}`,
    fix: 'raise deploy.resources.limits.memory, or make the service use less',
  };
}

export interface HealthFault extends Cause {
  /** True if the image doesn't have the check's program, so that waiting is pointless. */
  lacksProgram: boolean;
}

/**
 * Returns the cause if a health check fails: for a running container, if its last check has failed; for an ended one,
 * if as many checks in a row have failed as `retries` allows. Doesn't go by the health status, as Docker calls every
 * container unhealthy once it has ended.
 * @param timeSetting the setting that the fix tells the user to raise. Default: the stack's time limit for a running
 * container without a counted failure, and otherwise the check's start_period
 */
export function failingHealthCheck(
  { State: { Health, Running }, Config }: ApiContainer,
  task: ApiTask,
  timeSetting = Running && Health?.FailingStreak === 0
    ? 'startTimeoutSeconds of the stack'
    : 'healthcheck.start_period',
): HealthFault | undefined {
  const last = Health?.Log?.at(-1);
  if (!Health || !last) return undefined;
  // Docker sends 0 for the default.
  const retries = Math.max(Config?.Healthcheck?.Retries ?? 0, 0) || DEFAULT_RETRIES;
  // FailingStreak leaves out the failures within start_period, so a running container is judged by its last check.
  const isFailing = Running ? last.ExitCode !== 0 : Health.FailingStreak >= retries;
  if (!isFailing) return undefined;
  // Show the check that made the container unhealthy. Later checks run while swarm stops it, and find the program gone.
  const laterChecks = Math.max(Health.FailingStreak - retries, 0);
  const check = Health.Log?.slice(-1 - laterChecks)[0] ?? last;
  const output = printable(check.Output.trim().replace(/\s+/g, ' ').slice(-LONGEST_OUTPUT));
  // The texts are Docker's, for a check that it starts itself. 127 is a shell's code for an unknown command.
  const lacksProgram =
    /executable file not found|no such file or directory: unknown/.test(output) || check.ExitCode === 127;
  // If the service declares no check, the failing one is its image's.
  const imageCheckFix = hasHealthCheck(task.Spec)
    ? ''
    : 'the check is the HEALTHCHECK of the image: if it isn’t meant for this service, as for a worker, set `healthcheck: { disable: true }`; otherwise ';
  const fix = lacksProgram
    ? 'use a program that the image has in healthcheck.test, or add the missing program to the image'
    : `${ownNameFix(task)}correct the service or its healthcheck.test; if it only needs more time to start, raise ${timeSetting}`;
  return {
    cause: `its health check fails${output === '' ? ` with status ${check.ExitCode}, and prints nothing` : `: ${output}`}`,
    fix: imageCheckFix + fix,
    lacksProgram,
  };
}

/**
 * Returns the start of a fix if the check connects to its own service by name, as `curl http://web` does in the service
 * `web`, and the container has no host name or hosts entry for that name. Otherwise returns an empty string.
 */
function ownNameFix({ Spec }: ApiTask): string {
  const { Hostname, Hosts = [], Healthcheck } = Spec.ContainerSpec ?? {};
  const unresolved = aliasesOf(Spec).filter((alias) => !isOwnName(alias, Hostname) && !namesHost(Hosts, alias));
  const name = unresolved.find((alias) => namesHost(Healthcheck?.Test ?? [], alias));
  if (name === undefined) return '';
  return `if the check connects to ${name}, write 127.0.0.1 instead, as swarm only resolves that name for a healthy task; otherwise `;
}
