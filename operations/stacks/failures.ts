/** Explains why a stack fails, with the errors and last log lines of its tasks. */
import { type Cursor } from '../../core/compose/yaml/cursor';
import { formatProblem } from '../../core/compose/yaml/source';
import { ApiError } from '../../core/docker/engine-api';
import { StepError } from '../../core/errors';
import { explainPullFailure, isBuiltOnNodes, registryOf, type PullFailure } from '../../core/registries';
import { type Convergence } from '../../core/swarm/services/convergence';
import { type FailedPull } from '../../core/swarm/services/failure-signs';
import { type ConnectedMachine } from '../access/access';
import { askRegistry, type Logins } from '../access/registry-logins';
import { type StepContext } from '../context';
import { nameInStack } from './view';

/** Number of log lines to show. */
const LOG_LINES = 5;

/** Timeout in seconds for reading a log, which comes from the node of the task. */
const LOG_SECONDS = 15;

interface FailedStack {
  stack: string;
  logins: Logins;
  /** The compose file, to find the line number of a service. Default: errors name no file. */
  root?: Cursor;
}

/**
 * Returns an error with each failing service, its place in the compose file, the errors of its tasks and their last log
 * lines.
 */
export async function explainFailures(
  { stack, logins, root }: FailedStack,
  convergence: Convergence,
  manager: ConnectedMachine,
  context: StepContext,
): Promise<StepError> {
  const failing = convergence.services.filter(({ failed }) => failed);
  const causes = await Promise.all(
    failing.map(async ({ name, line, errors, lastFailed, failedPull }) => {
      const log = lastFailed ? await lastLines(manager, lastFailed, context) : '';
      const message = `${[line, ...errors].join('; ')}${log ? `; last log lines: ${log}` : ''}`;
      if (!root) return message;
      const service = root.at('services').at(nameInStack(stack, { Name: name }));
      return formatProblem(placeOf(service, failedPull).problem(message));
    }),
  );
  const byImage = new Map(
    failing.flatMap(({ failedPull }) => (failedPull ? [[failedPull.image, failedPull] as const] : [])),
  );
  const pulls = await Promise.all([...byImage.values()].map((pull) => explainPull(pull, logins, manager, context)));
  const explained = pulls.filter((failure) => failure !== undefined);
  const fixes = [...explained, ...failing].flatMap(({ fix }) => fix ?? []);
  return new StepError({
    machine: `stack ${stack}`,
    step: 'waiting for its services',
    cause: [...causes, ...explained.map(({ cause }) => cause)].join('; '),
    fix:
      fixes.length > 0
        ? [...new Set(fixes)].join('; ')
        : 'fix these errors and run it again; the other services keep running',
  });
}

/**
 * Returns the place of the service in the compose file; or that of its image if the image does not exist and is set in
 * another file. An image with a digest was found in its registry, so its name is correct.
 */
function placeOf(service: Cursor, pull: FailedPull | undefined): Cursor {
  const image = service.at('image');
  const isElsewhere = image.problem('').file !== service.problem('').file;
  const isMissing = pull !== undefined && !pull.image.includes('@');
  return isElsewhere && isMissing ? image : service;
}

/**
 * Explains a failed pull by the node's error. If that has no cause, asks the registry through the manager, and returns
 * undefined if the image is available.
 */
async function explainPull(
  { image, error: reported }: FailedPull,
  logins: Logins,
  { api }: ConnectedMachine,
  { signal }: StepContext,
): Promise<PullFailure | undefined> {
  const hasLogin = logins[registryOf(image)] !== undefined;
  if (isBuiltOnNodes(image)) return explainPullFailure(image, reported, hasLogin);
  if (!reported.includes('No such image'))
    return { ...explainPullFailure(image, reported, hasLogin), cause: `cannot pull ${image}` };
  try {
    await askRegistry(api, image, logins, signal);
    return undefined;
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof ApiError)) return undefined;
    return explainPullFailure(image, error.parts.cause, hasLogin);
  }
}

/**
 * Reads the log of the failed task, as the log of the service also contains tasks that were stopped. Some logs can't be
 * read.
 */
async function lastLines(manager: ConnectedMachine, taskId: string, context: StepContext): Promise<string> {
  try {
    const log = await manager.api.taskLogs(taskId, {
      tail: LOG_LINES,
      signal: context.signal,
      timeoutSeconds: LOG_SECONDS,
    });
    return log.trim().split('\n').slice(-LOG_LINES).join(' | ');
  } catch {
    return '';
  }
}
