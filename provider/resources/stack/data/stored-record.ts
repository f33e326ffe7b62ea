/** The copy of a stack's record of data in the state, which outlives the swarm. */
import { type Agreements } from '../../../../core/agreements';
import { dataVolumeKey, normalPath } from '../../../../core/compose/mounted';
import { isOfSystem } from '../../../../core/swarm/data/paths';
import { type DataEntry, type DataRecord } from '../../../../core/swarm/data/record';
import { policiesOf } from '../../../../core/swarm/data/record-copies';
import { policyOf } from '../../../../core/swarm/data/volumes/local';
import { outlineOf, sourcesIn } from '../../../../core/swarm/data/volumes/outline';
import { type Diff, type Existing, type PreviewInputs } from '../../../protocol/resource';
import { valueDiff } from '../../../run/inputs';
import { type StackInputs, type StackOutputs } from '../state/properties';

type ExistingStack = Pick<Existing<StackInputs, StackOutputs>, 'inputs' | 'outputs'>;

/**
 * Returns the state's entries for a stack, with the policies and backup options of this run.
 * @param deleted stacks that this run has deleted. Their entries pass to the stack that gets their volumes. Default: none
 */
export function storedRecord(
  inputs: StackInputs,
  old: ExistingStack | undefined,
  deleted: readonly ExistingStack[] = [],
): DataRecord {
  const { name, model, backup } = inputs;
  const sources = sourcesIn(outlineOf(name, model));
  const inherited = deleted.flatMap((stack) =>
    storedEntries(stack).filter(({ source }) => stack.inputs.name === name || sources.includes(source)),
  );
  const entries = [...(old ? storedEntries(old) : []), ...inherited];
  return { stack: name, policies: policiesOf(inputs), ...(backup && { backup }), entries };
}

export function storedEntries({ outputs }: ExistingStack): DataEntry[] {
  return JSON.parse(outputs.data) as DataEntry[];
}

/**
 * Returns the changes for which Pulumi has to update a stack even if no service changes. That is so if:
 * - the options of its backups change,
 * - nobody has looked for its data on the nodes yet, as after an upgrade of this package (survey.ts),
 * - the swarm has lost its record, or
 * - the user gives up data that one of its idle services may miss.
 */
export function recordChanges(
  old: ExistingStack,
  news: Pick<PreviewInputs<StackInputs>, 'backup'>,
  agreements: Agreements,
): Diff['changes'] {
  const options = valueDiff('backup', old.inputs.backup, news.backup);
  // `needsSurvey` is never stored, so Pulumi gets the change under `format`, the number of the state's format.
  if (old.outputs.needsSurvey) return { ...options, format: { kind: 'add', input: false } };
  if (old.outputs.isRecordMissing || idleServicesToAccept(old, agreements).length > 0)
    return { ...options, data: { kind: 'update', input: false } };
  return options;
}

/**
 * Lists the "idle" services whose data the user gives up in this run: jobs, and services without replicas. They may
 * start no task in this run, so the agreement has to be applied to their record. Other services get the agreement when
 * their tasks start, if only by `restart`.
 */
export function idleServicesToAccept(old: ExistingStack, agreements: Agreements): string[] {
  const givenUp = storedEntries(old).filter(({ source }) => agreements.allowsStartWithout(source));
  if (givenUp.length === 0) return [];
  const { name, model } = old.inputs;
  return Object.entries(model?.services ?? {})
    .filter(
      ([, { deploy, schedule }]) => schedule !== undefined || deploy.mode.endsWith('-job') || deploy.replicas === 0,
    )
    .map(([key]) => `${name}_${key}`)
    .filter((service) => givenUp.some((entry) => entry.service === service));
}

/**
 * True if a policy changes for data that isn't in a volume of the compose file: for a folder, or an image's `VOLUME`. For
 * example, the user adds `'cache:/data': source` to `mounts`. No service changes, but the record has to get the new policy.
 */
export function changesOtherPolicies(old: ExistingStack, news: Pick<StackInputs, 'volumes' | 'mounts'>): boolean {
  const { name, model } = old.inputs;
  const [before, after] = [policiesOf(old.inputs), policiesOf({ ...news, name })];
  // The volumes that stand for folders of the project, such as `shop_folder-uploads` for `./uploads`.
  const generatedVolumes = Object.keys({ ...before, ...after }).filter((volume) =>
    volume.startsWith(`${name}_${dataVolumeKey('.')}-`),
  );
  const writtenFolders = Object.values(model?.services ?? {})
    .flatMap(({ volumes }) => volumes)
    .filter(({ type, read_only }) => type === 'bind' && !read_only)
    .map(({ source = '' }) => normalPath(source))
    .filter((folder) => !isOfSystem(folder));
  const mounts = Object.values(outlineOf(name, model) ?? {}).flatMap((service) => service.mounts ?? []);
  // The volumes whose options say where their data is, as for NFS.
  const withDevice = mounts.filter(({ hasDevice }) => hasDevice).map(({ volume }) => volume);
  const recorded = storedEntries(old).map(({ source }) => source);

  // The plain volumes of the compose file have their own lines in a preview (../changes.ts).
  const plainVolumes = mounts.filter(({ hasDevice }) => !hasDevice).map(({ volume }) => volume);
  return [...generatedVolumes, ...writtenFolders, ...withDevice, ...recorded]
    .filter((volume) => !plainVolumes.includes(volume))
    .some((volume) => policyOf(volume, before) !== policyOf(volume, after));
}
