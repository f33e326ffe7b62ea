/** Restarts a service, and waits until its new tasks run. */
import type { Command } from 'commander';
import { commandLine } from '../../core/command-line';
import type { ApiService } from '../../core/docker/types';
import { Failure } from '../../core/errors';
import { isScheduled } from '../../core/swarm/schedules/marks';
import { isJob } from '../../core/swarm/services/mode';
import { isStoppedForUpdate } from '../../core/swarm/services/stop-for-update';
import { stackOf } from '../../core/swarm/specs';
import type { HealthScope } from '../../operations/health/settle';
import { restartServices } from '../../operations/release/restart';
import { withHeading } from '../../operations/release/rollout';
import { type RunningEnvironment, withEnvironment } from '../open';
import { createScreen } from '../screen';
import { stacksAmong } from '../stored';
import { targetOf } from '../target';
import { interruption } from '../terminal/process';
import { reportVerdict, settle } from '../verdict';
import { serviceCommand, serviceNamed } from './services';

export function addRestart(program: Command): void {
  serviceCommand(
    program,
    'restart',
    'replace the tasks of a service in a rolling update, and wait until they run',
  ).action(async (environment: string, name: string) => {
    const target = targetOf(environment);
    const signal = interruption();
    const restart = async (running: RunningEnvironment): Promise<void> => {
      const { onManager, resources } = running;
      const screen = await createScreen(target, `restarting ${name}`);
      const service = await onManager((manager) => serviceNamed(manager, name, running.guest));
      assertRestartable(environment, service);
      const stack = stackOf(service.Spec);
      const stored = stacksAmong(resources).find((one) => one.name === stack);
      const wanted = { stack, names: [service.Spec.Name], limits: stored, registries: stored?.registries };
      await screen.asStep(stored?.urn ?? '', `restart ${name}`, running.signal, async (context) => {
        const [outcome] = await restartServices(wanted, running, context).catch((error: unknown) => {
          throw withHeading('the restart has failed', error);
        });
        if (!outcome) throw new Error(`${name} was removed during its restart`);
      });
      const scope: HealthScope = { hasService: (other) => other === service.Spec.Name };
      const settled = await screen.during('checking the service', () =>
        settle(running, scope, { status: screen.showWait }),
      );
      reportVerdict(target.environment, settled, { remark: ` (${screen.elapsed})` });
    };
    await withEnvironment(target, { signal }, restart).catch((error: unknown) => {
      if (!signal.aborted) throw error;
      const fix = `to see the progress: ${commandLine('tasks', environment, name)}`;
      throw new Failure(
        { cause: 'interrupted; if the rolling update has begun, swarm continues it', fix },
        { cause: error },
      );
    });
  });
}

/** Refuses a job, and a service without tasks, unless an update has only stopped that service for a while. */
export function assertRestartable(environment: string, { Spec, ServiceStatus }: ApiService): void {
  const { Name, Mode } = Spec;
  if (isScheduled(Spec))
    throw new Failure({
      cause: `${Name} is a scheduled job`,
      fix: `to run it now: ${commandLine('job', environment, Name)}`,
    });
  if (isJob(Mode)) {
    throw new Failure({
      cause: `${Name} is a job, so a restart would run it once more`,
      fix: `to run the job again: ${commandLine('docker', environment, '--', `service update --force ${Name}`)}`,
    });
  }
  if (!isStoppedForUpdate(Spec) && (Mode.Replicated?.Replicas ?? ServiceStatus?.DesiredTasks) === 0) {
    throw new Error(
      `${Name} has no tasks to restart: ${Mode.Global ? 'no active node meets its placement rules' : 'it has 0 replicas'}`,
    );
  }
}
