/**
 * Starts and removes a "fresh container": a new container with the settings of a service, in which the user runs one
 * command. It is the task of a temporary service, as only tasks get secrets and can join all networks. The task only
 * waits in a shell, and the caller executes the command inside it (core/swarm/exec/fresh.ts).
 */
import { randomBytes } from 'node:crypto';
import { ApiError, type EngineApi, isNotFound } from '../../core/docker/engine-api';
import { type ApiNode, type ApiService, type ApiTask, type ServiceSpec } from '../../core/docker/types';
import { Failure, hasCode, messageOf, StepError, withFix } from '../../core/errors';
import { explainPullFailure, isPullFailure } from '../../core/registries';
import { quote } from '../../core/ssh/shell';
import { SERVICE_LABEL } from '../../core/swarm/data/unnamed';
import {
  FRESH_LABEL,
  freshName,
  freshSpec,
  IMAGE_SHELL,
  isStale,
  nodeShell,
  type WaitingShell,
} from '../../core/swarm/exec/fresh';
import { graceSecondsOf } from '../../core/swarm/releases/slow-stop';
import { isWanted, reasonOf } from '../../core/swarm/services/tasks';
import { type ConnectedMachine, type RunOnManager } from '../access/access';
import { authenticationFor, type Logins, loginsFor } from '../access/registry-logins';
import { type Observation, pollUntilDone, waitUntil } from '../access/wait';
import { type StepContext } from '../context';

type Context = Pick<StepContext, 'signal' | 'status' | 'warn'>;

export interface FreshRequest {
  original: ServiceSpec;
  node: ApiNode;
  machine: ConnectedMachine;
  /** The registry logins of the service's stack. */
  logins: Logins;
  user?: string;
}

export interface FreshContainer {
  id: string;
  /** False if the image has no shell. */
  hasShell: boolean;
}

/** A manager removes the service after this long without a sign of life from the command. */
const SILENCE_SECONDS = 120;
const HEARTBEAT_MILLISECONDS = 15_000;
const REMOVAL_SECONDS = 30;

/** Runs `work` with a fresh container, and removes the container afterwards, even if the command is cancelled. */
export async function withFreshContainer(
  onManager: RunOnManager,
  request: FreshRequest,
  context: Context,
  work: (container: FreshContainer) => Promise<void>,
): Promise<void> {
  const { signal } = context;
  const run = (shell: WaitingShell): Promise<void> =>
    withService(onManager, request, shell, context, (id) => work({ id, hasShell: shell === IMAGE_SHELL }));
  await onManager(({ api }) => removeStale(api, signal));
  try {
    await run(IMAGE_SHELL);
  } catch (error) {
    if (!hasCode(error, 'no-shell')) throw error;
    // The image has no /bin/sh. The second try uses the node's bash, with the libraries that ldd lists.
    const command = 'shell=$(command -v bash) && echo "$shell" && ldd "$shell"';
    const found = await request.machine.ssh.run('finding a shell for an image that has none', command, { signal });
    await run(nodeShell(found.slice(0, found.indexOf('\n')), found));
  }
}

/** Removes fresh containers, with whatever runs in them. */
export async function removeFresh(
  api: EngineApi,
  isMeant: (service: ApiService) => boolean,
  signal?: AbortSignal,
): Promise<void> {
  for (const { ID } of (await api.services({ label: [FRESH_LABEL] }, { signal })).filter(isMeant)) {
    await api.serviceRemove(ID, { signal }).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }
}

async function removeStale(api: EngineApi, signal: AbortSignal): Promise<void> {
  const tasks = await api.tasks({ label: [FRESH_LABEL] }, { signal });
  if (tasks.length > 0) await removeFresh(api, (service) => isStale(service, tasks), signal);
}

async function withService(
  onManager: RunOnManager,
  request: FreshRequest,
  shell: WaitingShell,
  context: Context,
  work: (container: string) => Promise<void>,
): Promise<void> {
  const { original, node, machine, user } = request;
  const name = freshName(original, randomBytes(4).toString('hex'));
  const spec = freshSpec(original, { name, node, shell, user });
  const image = original.TaskTemplate.ContainerSpec?.Image ?? '';
  const endWatch = await onManager((manager) => removeWhenAbandoned(manager, name));
  try {
    const hasLogin = await onManager(async (manager) => {
      const authentication = authenticationFor(image, await loginsFor(manager, request.logins, context));
      // This call gets no signal: after a cancellation, the removal could otherwise run before the creation.
      await manager.api.serviceCreate(spec, authentication).catch((error: unknown) => {
        // An earlier attempt has created the service, and its manager failed before it could answer.
        if (!(error instanceof ApiError && error.status === 409)) throw error;
      });
      return authentication !== undefined;
    });
    const task = await untilStarted(onManager, name, context);
    const container = task.Status.ContainerStatus?.ContainerID;
    if (container && isWanted(task)) {
      await work(container);
      return;
    }
    const cause = reasonOf(task) ?? `its task is ${task.Status.State}`;
    if (shell === IMAGE_SHELL && cause.includes('exec: "/bin/sh"')) throw new Failure({ code: 'no-shell', cause });
    const explained = !container && isPullFailure(cause) ? explainPullFailure(image, cause, hasLogin) : { cause };
    throw new StepError({
      subject: machine.name,
      step: `starting a fresh container of ${original.Name}`,
      ...explained,
    });
  } finally {
    try {
      await remove(onManager, machine, spec);
      endWatch('removed');
    } catch (error) {
      endWatch('left');
      context.warn(
        withFix(
          `the temporary service ${name} may still exist: ${messageOf(error)}`,
          `on a manager: docker service rm ${name}`,
        ),
      );
    }
  }
}

/**
 * Lets a manager remove a service when this process is killed or its connection is lost.
 * @returns a function to call when the service is no longer needed
 */
async function removeWhenAbandoned(
  { ssh }: ConnectedMachine,
  name: string,
): Promise<(outcome: 'removed' | 'left') => void> {
  // The script reads a heartbeat line by line. It removes the service if the input ends or stalls before the line
  // `removed`. Its second try is for a service that was still being created.
  const script = `while read -r -t ${SILENCE_SECONDS} line; do [ "$line" != removed ] || exit 0; done
    exec >/dev/null 2>&1
    docker service rm "$0" || { sleep 5; docker service rm "$0"; }`;
  const watch = await ssh.converse('preparing the removal', `bash --norc -c ${quote(script)} ${quote(name)}`);
  watch.on('error', () => undefined).resume();
  const heartbeat = setInterval(() => watch.write('\n'), HEARTBEAT_MILLISECONDS);
  return (outcome) => {
    clearInterval(heartbeat);
    watch.end(`${outcome}\n`);
  };
}

/** Returns the task once it runs or can't. There is no time limit, as the node may have to pull the image. */
function untilStarted(onManager: RunOnManager, name: string, context: Context): Promise<ApiTask> {
  const { signal } = context;
  const begun = Date.now();
  return pollUntilDone({ step: 'the container', intervalMs: 100 }, context, async (): Promise<Observation<ApiTask>> => {
    const [task] = await onManager(({ api }) => api.tasks({ service: [name] }, { signal }));
    if (task && (task.Status.State === 'running' || task.Status.Err || !isWanted(task))) return { done: task };
    // Shows the task's state only after 10 s: an empty text prints nothing.
    return { pending: Date.now() - begun < 10_000 ? '' : (task?.Status.State ?? 'new') };
  });
}

/** Waits until the container is gone, too, so that its volumes and networks are free. */
async function remove(onManager: RunOnManager, machine: ConnectedMachine, spec: ServiceSpec): Promise<void> {
  await onManager(({ api }) => removeFresh(api, ({ Spec }) => Spec.Name === spec.Name));
  const wait = {
    machine: machine.name,
    step: 'the container to be gone',
    limitSeconds: graceSecondsOf(spec.TaskTemplate) + REMOVAL_SECONDS,
    intervalMs: 100,
    fix: 'see `docker ps --all` there',
  };
  await waitUntil(wait, { signal: new AbortController().signal, status: () => undefined }, async () => {
    const left = await machine.api.allContainers({ label: [`${SERVICE_LABEL}=${spec.Name}`] });
    return left[0] ? { pending: left[0].State } : { done: true };
  });
}
