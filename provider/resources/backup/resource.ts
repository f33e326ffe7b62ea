/**
 * `swarm:index:Backup`: backups of one machine on a schedule. When the command `restore` runs Pulumi, it passes a
 * request (`restoreRequest`), and this resource then also restores the machine's data.
 */
import { withFix } from '../../../core/errors';
import { checkBackup } from '../../../core/hosts/backup-rules';
import { hostCall } from '../../../core/hosts/script';
import { restoreRequest } from '../../../core/restore-request';
import { type BackupInputs } from '../../../core/settings/values';
import { environmentOf } from '../../../core/state/urn';
import { type PropertyPath } from '../../../core/state/values';
import { parseRestored } from '../../../core/swarm/data/restore/restored';
import { withDefaultLimits } from '../../../operations/access/limits';
import { checkDisk } from '../../../operations/backup/program';
import {
  type CheckResult,
  type Diff,
  type DiffContext,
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
  deepDiff,
  getResolved,
  identityDiff,
  machineOf,
  toCheckFailure,
  valueDiff,
  limitFailures,
} from '../../run/inputs';
import { connectForRefresh, isOnlyUnchecked, uncheckedDiff, type Checked } from '../../run/outages/unchecked';
import { connectForRemoval, connectIfReachable, isUnreachable } from '../../run/outages/unreachable';
import { type RunParts } from '../../run/run';
import { readSettings } from '../host/read-settings';
import { runScripts, setUp } from '../host/set-up';
import { isManager, RepositoryAccess } from './repository';
import { restoreMachine } from './restore';
import { backupPackages, backupPart, noBackup, programHash } from './settings';

export interface BackupOutputs extends Checked {
  name: string;
  /** True if a refresh has found that files of the schedule were changed by hand. */
  hasChanged?: boolean;
  /** Id of the last restore request that was carried out on the machine. */
  restored?: string;
  /** Secret, as the name of an image may be. What that restore has put on the machine, as JSON. */
  restoredData?: string;
  /** Secret. Digest of the repository and the key with which the machine has opened it. */
  opened?: string;
  /** Hash of the installed backup program and its units. Absent in states up to 0.3.0. */
  program?: string;
}

/** Inputs whose values are compared as a whole. */
const VALUES = [
  'environment',
  'repository',
  'password',
  'privateKey',
  'hostKey',
  'schedule',
  'pauseSeconds',
  'hookSeconds',
  'onFailure',
  'onSuccess',
];
/** Inputs of which each key is compared. */
const GROUPS = ['credentials', 'keep', 'volumes', 'excludedVolumes', 'folders'];

export class BackupResource implements Resource<BackupInputs, BackupOutputs> {
  readonly token = 'swarm:index:Backup';
  readonly readsOwnMachine = true;

  private readonly repository = new RepositoryAccess();

  constructor(
    private readonly run: RunParts<'access' | 'downNodes' | 'environment' | 'failures' | 'notices' | 'restored'>,
  ) {}

  check({ connection, limits, ...inputs }: PreviewInputs<BackupInputs>): CheckResult {
    const known = Object.entries(inputs).filter(([, value]) => getResolved(value) !== undefined);
    const problems = checkBackup(Object.fromEntries(known) as Partial<BackupInputs>, '');
    return {
      failures: [
        ...connectionFailures(connection, 'connection'),
        ...limitFailures(limits),
        ...problems.map(toCheckFailure),
      ],
    };
  }

  diff(
    { inputs, outputs }: Existing<BackupInputs, BackupOutputs>,
    news: PreviewInputs<BackupInputs>,
    { urn }: Pick<DiffContext, 'urn'>,
  ): Diff {
    const request = restoreRequest(environmentOf(urn));
    // This run continues an interrupted restore, which has finished this machine already.
    if (request && request.id === outputs.restored) this.recordRestoredBackups(outputs);
    const old: Record<string, unknown> = { ...inputs };
    const wanted: Record<string, unknown> = { ...news };
    const changes = [
      valueDiff('name', outputs.name, news.name, { replace: true }),
      identityDiff(inputs.connection, news.connection),
      valueDiff('managers', isManager(inputs), isManager(news)),
      ...VALUES.map((key) => valueDiff(key, old[key], wanted[key])),
      ...GROUPS.map((key) => deepDiff(key, old[key], wanted[key])),
      valueDiff('hasChanged', outputs.hasChanged, undefined, { input: false }),
      valueDiff('program', outputs.program, programHash(), { input: false }),
      uncheckedDiff(outputs),
      request && valueDiff('restored', outputs.restored, request.id, { input: false }),
    ];
    return { changes: Object.assign({}, ...changes) as Diff['changes'] };
  }

  preview({ name }: PreviewInputs<BackupInputs>): WithUnknowns<BackupOutputs> {
    return { name, program: programHash() };
  }

  async create(inputs: BackupInputs, context: OperationContext): Promise<{ id: string; outputs: BackupOutputs }> {
    return { id: inputs.name, outputs: await this.converge(inputs, context) };
  }

  async update(
    old: Existing<BackupInputs, BackupOutputs>,
    inputs: BackupInputs,
    context: OperationContext,
  ): Promise<BackupOutputs> {
    // If no setting has changed, and the machine was only unreachable at its last check, it may stay unreachable.
    const canWait = isOnlyUnchecked(this.diff(old, inputs, context));
    if (canWait && !(await connectIfReachable(this.run, inputs, 'its backups were not checked', context)))
      return old.outputs;
    return this.converge(inputs, context, old.outputs);
  }

  async read(
    old: Found<BackupInputs, Partial<BackupOutputs>>,
    context: OperationContext,
  ): Promise<Found<BackupInputs, BackupOutputs>> {
    assertNotImported(this.token, old.inputs);
    const inputs = old.inputs as BackupInputs;
    const { name } = inputs;
    const ssh = await connectForRefresh(this.run, inputs, context);
    if (!ssh) return { ...old, outputs: { ...(old.outputs as BackupOutputs), isUnchecked: true } };
    const part = backupPart(await this.repository.forMachine(inputs));
    const { found, wanted } = await readSettings(ssh, [part], context.signal);
    const { restored, restoredData, opened, program } = old.outputs;
    const hasChanged = found.backup !== wanted.backup;
    return {
      ...old,
      outputs: { name, restored, restoredData, opened, program, ...(hasChanged && { hasChanged }) },
    };
  }

  outputsWhenUnreachable({ outputs }: Existing<BackupInputs, BackupOutputs>): BackupOutputs {
    return { ...outputs, isUnchecked: true };
  }

  /** The backups stay in their repository. */
  async delete({ inputs }: Existing<BackupInputs, BackupOutputs>, context: OperationContext): Promise<void> {
    const ssh = await connectForRemoval(
      this.run,
      inputs,
      'the backup schedule was not removed from the machine',
      context,
    );
    if (!ssh) return;
    const { installSeconds } = withDefaultLimits(inputs.limits);
    const { command, stdin } = hostCall(inputs.name, [noBackup], installSeconds);
    await ssh.run('removing the backup schedule', command, {
      stdin,
      timeoutSeconds: installSeconds,
      signal: context.signal,
    });
  }

  objectOf({ connection }: PreviewInputs<BackupInputs>): unknown[] {
    return machineOf(connection);
  }

  secretOutputs(): ReadonlySet<PropertyPath> {
    return new Set(['restoredData', 'opened']);
  }

  /** False, so that an unreachable backup storage doesn't stop the other resources of the machine. */
  isRequiredByOthers(): boolean {
    return false;
  }

  /** Tells the stacks of this run which backups the machine has got. */
  private recordRestoredBackups({ name, restoredData }: BackupOutputs): void {
    this.run.restored.set(name, parseRestored(restoredData).backups);
  }

  private async converge(inputs: BackupInputs, context: OperationContext, old?: BackupOutputs): Promise<BackupOutputs> {
    const { name, limits } = inputs;
    const lastingOutputs = { name, program: programHash(), restored: old?.restored, restoredData: old?.restoredData };
    const request = restoreRequest(environmentOf(context.urn));
    const consequence = `the backup settings were not applied to ${name}: run \`up\` when it is back`;
    // The settings may wait for an unreachable machine. A restore may not, as services would start without their data.
    if (!request && (await isUnreachable(this.run, inputs, consequence, context)))
      return { ...lastingOutputs, opened: old?.opened, isPending: true };
    const ssh = await this.run.access.ssh(inputs, context);
    const { installSeconds } = withDefaultLimits(limits);
    await runScripts(ssh, [backupPackages(inputs)], installSeconds, context);
    context.status('looking for the repository of the backups');
    // The repository is opened before the settings are installed, so that a wrong password or key doesn't replace one
    // that works.
    const outputs = { ...lastingOutputs, opened: await this.repository.open(ssh, inputs, old?.opened, context) };
    await setUp(ssh, [backupPart(await this.repository.forMachine(inputs))], installSeconds, context);
    // Checks the disk of a repository in a local folder. The command, which sets `report`, prints this warning itself.
    if (!context.report && inputs.repository.startsWith('/'))
      for (const { cause, fix } of await checkDisk(ssh, context.signal)) context.warn(withFix(cause, fix));
    if (!request || request.id === outputs.restored) return outputs;
    const { members } = this.run.environment;
    const machines = Array.isArray(members) ? new Set(members.map((member) => member.name)) : undefined;
    const data = await restoreMachine(ssh, inputs, request, machines, context);
    const restored = { ...outputs, restored: request.id, restoredData: JSON.stringify(data) };
    this.recordRestoredBackups(restored);
    return restored;
  }
}
