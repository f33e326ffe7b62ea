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

/** @param container undefined if it can't be read */
export function causeInContainer(task: ApiTask, node: string, container?: ApiContainer): Cause | undefined {
  const limit = task.Spec.Resources?.Limits?.MemoryBytes;
  if (container?.State.OOMKilled && !container.State.Running) return outOfMemory(node, limit, 'was killed');
  const unhealthy = container && failingHealthCheck(container, task);
  if (unhealthy) return { cause: unhealthy.cause, fix: unhealthy.fix };
  // Docker misses the kernel's event if the container ends at once: one time in four on Docker 28.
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
 * Returns the cause if a health check fails. Doesn't go by the health status: Docker calls every container unhealthy
 * once it has ended.
 * @param limit the setting that gives the task more time
 */
export function failingHealthCheck(
  { State: { Health, Running }, Config }: ApiContainer,
  task: ApiTask,
  limit = Running && Health?.FailingStreak === 0 ? 'startTimeoutSeconds of the stack' : 'healthcheck.start_period',
): HealthFault | undefined {
  const last = Health?.Log?.at(-1);
  if (!Health || !last) return undefined;
  // Docker sends 0 for the default.
  const retries = Math.max(Config?.Healthcheck?.Retries ?? 0, 0) || DEFAULT_RETRIES;
  // Failures within start_period don't count, so such a container is still running.
  const isFailing = Running ? last.ExitCode !== 0 : Health.FailingStreak >= retries;
  if (!isFailing) return undefined;
  // Checks go on while swarm stops an unhealthy container, and then only find the program gone.
  const laterChecks = Math.max(Health.FailingStreak - retries, 0);
  const check = Health.Log?.slice(-1 - laterChecks)[0] ?? last;
  const output = printable(check.Output.trim().replace(/\s+/g, ' ').slice(-LONGEST_OUTPUT));
  const lacksProgram =
    /executable file not found|no such file or directory: unknown/.test(output) || check.ExitCode === 127;
  const inherited = hasHealthCheck(task.Spec)
    ? ''
    : 'the check is the HEALTHCHECK of the image: if it isn’t meant for this service, as for a worker, set `healthcheck: { disable: true }`; otherwise ';
  const fix = lacksProgram
    ? 'use a program that the image has in healthcheck.test, or add the missing program to the image'
    : `${ownNameFix(task)}correct the service or its healthcheck.test; if it only needs more time to start, raise ${limit}`;
  return {
    cause: `its health check fails${output === '' ? ` with status ${check.ExitCode}, and prints nothing` : `: ${output}`}`,
    fix: inherited + fix,
    lacksProgram,
  };
}

/** Returns the start of a fix if the check has a name of its own service that the container can't resolve. */
function ownNameFix({ Spec }: ApiTask): string {
  const { Hostname, Hosts = [], Healthcheck } = Spec.ContainerSpec ?? {};
  const unresolved = aliasesOf(Spec).filter((alias) => !isOwnName(alias, Hostname) && !namesHost(Hosts, alias));
  const name = unresolved.find((alias) => namesHost(Healthcheck?.Test ?? [], alias));
  if (name === undefined) return '';
  return `if the check connects to ${name}, write 127.0.0.1 instead, as swarm only resolves that name for a healthy task; otherwise `;
}
