/** Runs a scheduled job now, or ends its run. */
import type { Command } from 'commander';
import { commandLine, page } from '../../core/command-line';
import type { ApiService } from '../../core/docker/types';
import { Failure, messageOf, usageError } from '../../core/errors';
import { isScheduled, jobStateOf, tasksOfLastRun, withRunStopped } from '../../core/swarm/schedules/marks';
import { nodeNameOf } from '../../core/swarm/services/tasks';
import type { ConnectedMachine, RunOnManager } from '../../operations/access/access';
import { describeFailedRun } from '../../operations/schedules/failed-run';
import { runJob } from '../../operations/schedules/jobs';
import { stopServices } from '../../operations/services/stop';
import { type RunningEnvironment, withEnvironment } from '../open';
import { targetOf } from '../target';
import { prefixLines } from '../terminal/node-lines';
import { interruption } from '../terminal/process';
import { serviceCommand, serviceNamed } from './services';

/** The command `logs` has the rest. */
const LOG_LINES = 200;
/** Timeout for a log, as its node may be unreachable. */
const LOG_SECONDS = 10;

export function addJob(program: Command): void {
  serviceCommand(program, 'job', 'run a scheduled job now, wait for its end, and print its log')
    .option('--stop', 'stop the current run of the job instead')
    .action(async (environment: string, name: string, { stop }: { stop?: true }) => {
      await withEnvironment(targetOf(environment), { signal: interruption() }, async (running) => {
        const { onManager, signal } = running;
        const job = await onManager((manager) => serviceNamed(manager, name, running.guest));
        if (!isScheduled(job.Spec)) {
          throw usageError(`${name} has no schedule`, `add a schedule to the service, see ${page('schedules.md')}`);
        }
        await (stop ? stopRun(onManager, job, signal) : run(running, job));
      });
    });
}

async function run(running: RunningEnvironment, job: ApiService): Promise<void> {
  const { environment, onManager, signal } = running;
  const { Name: name, Mode } = job.Spec;
  const { isSuspended, isRunning } = jobStateOf(job.Spec);
  // A job is suspended if it has no replicas, or was stopped by `off` or for a move of its volumes.
  if (isSuspended) {
    const fix =
      Mode.Replicated?.Replicas === 0
        ? 'set the replicas of the job to 1 or more'
        : commandLine('up', environment, '--refresh');
    throw new Failure({ cause: `${name} is suspended`, fix });
  }
  if (isRunning) console.error(`${name} is running already, and is not started again`);
  const ended = await runJob(onManager, job, { signal, status: console.error }).catch((error: unknown) => {
    if (!signal.aborted) throw error;
    const stop = commandLine('job', environment, name, '--stop');
    throw new Failure(
      { cause: `interrupted, but ${name} keeps running`, fix: `to end its run: ${stop}` },
      { cause: error },
    );
  });
  for (const log of await onManager((manager) => logsOf(manager, ended))) console.log(log);
  if (jobStateOf(ended.Spec).result !== 'complete') throw new Error(await describeFailedRun(ended, running));
  console.error(`${name} is complete`);
}

async function logsOf({ api }: ConnectedMachine, job: ApiService): Promise<string[]> {
  const [tasks, nodes] = await Promise.all([api.tasks({ service: [job.ID] }), api.nodes()]);
  const byId = new Map(nodes.map((node) => [node.ID, node]));
  const begun = tasksOfLastRun(job, tasks).filter(({ Status }) => Status.ContainerStatus?.ContainerID);
  const logs = begun.map(async (task) => {
    const log = await api
      .taskLogs(task.ID, { tail: LOG_LINES, timeoutSeconds: LOG_SECONDS })
      .catch((error: unknown) => `the task's log can't be read: ${messageOf(error)}`);
    return log.trim() === '' ? [] : [prefixLines(nodeNameOf(task, byId) ?? '', 0, log.trimEnd())];
  });
  return (await Promise.all(logs)).flat();
}

async function stopRun(onManager: RunOnManager, { Spec }: ApiService, signal: AbortSignal): Promise<void> {
  const context = { signal, status: console.error };
  await stopServices(onManager, [Spec.Name], context, (spec) => withRunStopped(spec, Date.now() / 1000));
  console.error(
    jobStateOf(Spec).isRunning ? `${Spec.Name} is stopped until its next scheduled run` : `${Spec.Name} is not running`,
  );
}
