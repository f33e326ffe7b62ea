/** `swarm:index:Scheduler`: the timer on one manager that starts the scheduled jobs of one stack. */
import { createHash } from 'node:crypto';
import { type SchedulerInputs } from '../../../core/settings/values';
import { type PropertyPath } from '../../../core/state/values';
import { timeZoneProblem } from '../../../core/swarm/schedules/cron';
import { withDefaultLimits } from '../../../operations/access/limits';
import { noTimer } from '../../../operations/schedules/timer';
import {
  type CheckResult,
  type Diff,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import {
  assertNotImported,
  connectionFailures,
  getResolved,
  identityDiff,
  isResolved,
  machineOf,
  stackNameFailures,
  valueDiff,
  limitFailures,
} from '../../run/inputs';
import { type RunParts } from '../../run/run';
import { connectForRefresh, isOnlyUnchecked, uncheckedDiff, type Checked } from '../../run/outages/unchecked';
import { connectForRemoval, connectIfReachable, isUnreachable } from '../../run/outages/unreachable';
import { readSettings } from '../host/read-settings';
import { runScripts, setUp } from '../host/set-up';
import { timerPart } from './timer';

export interface SchedulerOutputs extends Checked {
  name: string;
  /** Hash of the installed files. Absent if a refresh has found them changed, or the timer stopped. */
  installed?: string;
}

export class SchedulerResource implements Resource<SchedulerInputs, SchedulerOutputs> {
  readonly token = 'swarm:index:Scheduler';
  readonly endsWithMachines = true;

  constructor(private readonly run: RunParts<'access' | 'downNodes' | 'failures' | 'notices'>) {}

  check({ connection, limits, stack, timeZones }: PreviewInputs<SchedulerInputs>): CheckResult {
    const zones = (getResolved(timeZones) ?? []).flatMap((zone) => timeZoneProblem(zone) ?? []);
    return {
      failures: [
        ...connectionFailures(connection, 'connection'),
        ...limitFailures(limits),
        ...stackNameFailures(stack, 'stack'),
        ...zones.map((reason) => ({ property: 'timeZones', reason })),
      ],
    };
  }

  diff({ inputs, outputs }: Existing<SchedulerInputs, SchedulerOutputs>, news: PreviewInputs<SchedulerInputs>): Diff {
    const changes = {
      ...valueDiff('name', outputs.name, news.name, { replace: true }),
      ...valueDiff('stack', inputs.stack, news.stack, { replace: true }),
      ...identityDiff(inputs.connection, news.connection),
      ...valueDiff('timeZones', inputs.timeZones, news.timeZones),
      // A new version of this project may install another program.
      ...valueDiff('installed', outputs.installed, hashOf(inputs.stack), { input: false }),
      ...uncheckedDiff(outputs),
    };
    return { changes };
  }

  preview({ name, stack }: PreviewInputs<SchedulerInputs>): WithUnknowns<SchedulerOutputs> {
    return { name, installed: isResolved(stack) ? hashOf(stack) : stack };
  }

  async create(inputs: SchedulerInputs, context: OperationContext): Promise<{ id: string; outputs: SchedulerOutputs }> {
    return { id: `${inputs.name}/${inputs.stack}`, outputs: await this.converge(inputs, context) };
  }

  async update(
    old: Existing<SchedulerInputs, SchedulerOutputs>,
    inputs: SchedulerInputs,
    context: OperationContext,
  ): Promise<SchedulerOutputs> {
    const isUnchanged = isOnlyUnchecked(this.diff(old, inputs));
    const consequence = 'the timer for scheduled jobs was not checked';
    if (isUnchanged && !(await connectIfReachable(this.run, inputs, consequence, context))) return old.outputs;
    return this.converge(inputs, context);
  }

  async read(
    old: Found<SchedulerInputs, Partial<SchedulerOutputs>>,
    context: OperationContext,
  ): Promise<Found<SchedulerInputs, SchedulerOutputs>> {
    assertNotImported(this.token, old.inputs);
    const inputs = old.inputs as SchedulerInputs;
    const ssh = await connectForRefresh(this.run, inputs, context);
    if (!ssh) return { ...old, outputs: { ...(old.outputs as SchedulerOutputs), isUnchecked: true } };
    const { found, wanted } = await readSettings(ssh, [timerPart(inputs)], context.signal);
    const isInstalled = found.schedules === wanted.schedules;
    return { ...old, outputs: { name: inputs.name, ...(isInstalled && { installed: hashOf(inputs.stack) }) } };
  }

  async delete({ inputs }: Existing<SchedulerInputs, SchedulerOutputs>, context: OperationContext): Promise<void> {
    const consequence =
      'the timer for scheduled jobs was not removed; it starts jobs only while the machine is a manager';
    const ssh = await connectForRemoval(this.run, inputs, consequence, context);
    if (ssh) await runScripts(ssh, [noTimer(inputs.stack)], withDefaultLimits(inputs.limits).installSeconds, context);
  }

  objectOf({ connection, stack }: PreviewInputs<SchedulerInputs>): unknown[] {
    return [...machineOf(connection), stack];
  }

  secretOutputs(): ReadonlySet<PropertyPath> {
    return new Set();
  }

  /** False, as the timers of the other managers start the jobs if this one fails. */
  isRequiredByOthers(): boolean {
    return false;
  }

  /** Succeeds for an unreachable manager, as the other managers start the jobs meanwhile. */
  private async converge(inputs: SchedulerInputs, context: OperationContext): Promise<SchedulerOutputs> {
    const { name, stack } = inputs;
    const consequence = `the timer for the scheduled jobs of ${stack} was not set up on ${name}: run \`up\` when it is back`;
    if (await isUnreachable(this.run, inputs, consequence, context)) return { name, isPending: true };
    const ssh = await this.run.access.ssh(inputs, context);
    await setUp(ssh, [timerPart(inputs)], withDefaultLimits(inputs.limits).installSeconds, context);
    return { name, installed: hashOf(stack) };
  }
}

function hashOf(stack: string): string {
  const files = timerPart({ stack }).setupScripts.map(({ variables }) => variables);
  return createHash('sha256').update(JSON.stringify(files)).digest('hex').slice(0, 12);
}
