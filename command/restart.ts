/** Restarts a service, and waits until its new tasks run. */
import type { Command } from 'commander';
import { dockerCommand, inspectCommand, jobCommand } from '../core/command-line';
import type { ApiService } from '../core/docker/types';
import { STACK_LABEL } from '../core/swarm/compose/objects';
import { isScheduled } from '../core/swarm/schedules/marks';
import { isJob } from '../core/swarm/services/mode';
import { operationContext } from '../operations/context';
import { restartService } from '../operations/restart';
import type { RunOnManager } from '../provider/shared/access';
import { DEFAULT_CONVERGE_SECONDS } from '../provider/shared/limits';
import { targetOf } from './environment';
import { nodesOf, resourcesOf } from './nodes';
import { serviceCommand, serviceNamed } from './services';
import { stacksAmong } from './stacks';
import { exclusively } from './state/exclusive';
import { interruption, withSwarm } from './swarm';

export function addRestart(program: Command): void {
  serviceCommand(
    program,
    'restart',
    'replace the tasks of a service in a rolling update, and wait until they run',
  ).action(async (environment: string, name: string) => {
    const target = targetOf(environment);
    const resources = resourcesOf(target);
    const signal = interruption();
    const context = operationContext(name, signal, (_, message) => {
      console.log(`${name}  ${message}`);
    });
    const restart = async (onManager: RunOnManager): Promise<void> => {
      const service = await onManager((manager) => serviceNamed(manager, name));
      assertRestartable(environment, service);
      const stack = stacksAmong(resources).find((one) => one.name === service.Spec.Labels?.[STACK_LABEL]);
      const limitSeconds = stack?.convergeTimeoutSeconds ?? DEFAULT_CONVERGE_SECONDS;
      const outcome = await restartService(service, limitSeconds, onManager, context);
      if (!outcome) throw new Error(`${name} was removed during its restart`);
      if (outcome.failed) {
        const fix = `fix: ${outcome.fix ?? `see what its tasks say: ${inspectCommand('logs', environment, name)}`}`;
        throw new Error([`the restart has failed: ${outcome.line}`, ...outcome.errors, fix].join('\n  '));
      }
      console.log(`${name}  restarted: ${outcome.running}/${outcome.desired} running on ${outcome.nodes.join(', ')}`);
    };
    await exclusively(target, () => withSwarm(target, signal, restart, nodesOf(target, resources))).catch(
      (error: unknown) => {
        if (!signal.aborted) throw error;
        const fix = `see how far it is: ${inspectCommand('tasks', environment, name)}`;
        throw new Error(`interrupted; swarm goes on with a restart that has begun\n  fix: ${fix}`, { cause: error });
      },
    );
  });
}

export function assertRestartable(environment: string, { Spec, ServiceStatus }: ApiService): void {
  const { Name, Mode } = Spec;
  if (isScheduled(Spec))
    throw new Error(`${Name} is a scheduled job\n  fix: to run it now: ${jobCommand(environment, Name)}`);
  if (isJob(Mode)) {
    throw new Error(
      `${Name} is a job, which would run once more\n  fix: if you want that, run: ${dockerCommand(environment, `service update --force ${Name}`)}`,
    );
  }
  if ((Mode.Replicated?.Replicas ?? ServiceStatus?.DesiredTasks) === 0) {
    throw new Error(`${Name} has no tasks to restart: ${Mode.Global ? 'no node fits it' : 'it has 0 replicas'}`);
  }
}
