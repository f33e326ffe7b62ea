/** The copy of a stack's record of data in the state, which outlives the swarm. */
import { dataVolumeKey, normalPath } from '../../../../core/compose/mounted';
import { environmentOf } from '../../../../core/state/urn';
import { allowsStartWithout } from '../../../../core/swarm/data/agreement';
import { isOfSystem } from '../../../../core/swarm/data/paths';
import { type DataEntry, type DataRecord } from '../../../../core/swarm/data/record';
import { policyOf, type VolumePolicies } from '../../../../core/swarm/data/volumes/local';
import { outlineOf, sourcesIn } from '../../../../core/swarm/data/volumes/outline';
import { hasOldDefaults } from '../../../old-formats/stack-defaults';
import { type Diff, type Existing } from '../../../protocol/resource';
import { type StackInputs, type StackOutputs } from '../state/properties';

type ExistingStack = Pick<Existing<StackInputs, StackOutputs>, 'inputs' | 'outputs'>;

/** @param deleted stacks that this run has deleted. Their entries pass to the stack that gets their volumes. Default: none */
export function storedRecord(
  inputs: StackInputs,
  old: ExistingStack | undefined,
  deleted: readonly ExistingStack[] = [],
): DataRecord {
  const { name, model } = inputs;
  const sources = sourcesIn(outlineOf(name, model));
  const inherited = deleted.flatMap((stack) =>
    storedEntries(stack).filter(({ source }) => stack.inputs.name === name || sources.includes(source)),
  );
  return { stack: name, policies: policiesOf(inputs), entries: [...(old ? storedEntries(old) : []), ...inherited] };
}

/** A state of 0.3.0 or earlier has no record. Its services are known to have had their declared volumes. */
export function storedEntries({
  inputs: { name, model, volumes },
  outputs: { data, deployed },
}: ExistingStack): DataEntry[] {
  if (data !== undefined) return JSON.parse(data) as DataEntry[];
  return Object.entries(outlineOf(name, model) ?? {}).flatMap(([key, { mounts = [] }]) => {
    const service = model?.services[key];
    if (!Object.hasOwn(deployed, key) || service?.deploy.mode !== 'replicated' || service.deploy.replicas === 0)
      return [];
    const isWritten = (path: string): boolean =>
      service.volumes.some(({ target, read_only }) => target === path && !read_only);
    return mounts
      .filter(
        ({ volume, target, hasDevice }) =>
          !hasDevice && isWritten(target) && policyOf(volume, volumes) !== 'disposable',
      )
      .map(({ volume, target }): DataEntry => ({
        kind: 'volume',
        source: volume,
        service: `${name}_${key}`,
        path: target,
        image: service.image,
        nodes: [],
      }));
  });
}

/** A stack is updated for its record alone if an earlier version has written it, or if the user gives up data that may be missing. */
export function recordChanges(old: ExistingStack, urn: string): Diff['changes'] {
  if (hasOldDefaults(old)) return { format: { kind: 'add', input: false } };
  return idleServicesToAccept(old, urn).length > 0 ? { data: { kind: 'update', input: false } } : {};
}

/**
 * Lists the jobs and the services without replicas that have data, if the user agrees to empty starts. Other services get
 * the agreement when their tasks start, if only by `restart`.
 */
export function idleServicesToAccept(old: ExistingStack, urn: string): string[] {
  const givenUp = storedEntries(old).filter(({ source }) => allowsStartWithout(source, environmentOf(urn)));
  if (givenUp.length === 0) return [];
  const { name, model } = old.inputs;
  return Object.entries(model?.services ?? {})
    .filter(
      ([, { deploy, schedule }]) => schedule !== undefined || deploy.mode.endsWith('-job') || deploy.replicas === 0,
    )
    .map(([key]) => `${name}_${key}`)
    .filter((service) => givenUp.some((entry) => entry.service === service));
}

/** Returns the policies of volumes, in which an image's `VOLUME` that `mounts` calls `source` is disposable. */
export function policiesOf({
  name,
  volumes,
  mounts = {},
}: Pick<StackInputs, 'name' | 'volumes' | 'mounts'>): VolumePolicies {
  const sources = Object.keys(mounts).filter((path) => mounts[path] === 'source' && path.includes(':'));
  return { ...volumes, ...Object.fromEntries(sources.map((path) => [`${name}_${dataVolumeKey(path)}`, 'disposable'])) };
}

/** True if a policy changes for data that isn't in a volume of the compose file: for a folder, or an image's `VOLUME`. */
export function changesOtherPolicies(old: ExistingStack, news: Pick<StackInputs, 'volumes' | 'mounts'>): boolean {
  const { name, model } = old.inputs;
  const [before, after] = [policiesOf(old.inputs), policiesOf({ ...news, name })];
  const own = Object.keys({ ...before, ...after }).filter((volume) =>
    volume.startsWith(`${name}_${dataVolumeKey('.')}-`),
  );
  const folders = Object.values(model?.services ?? {}).flatMap(({ volumes }) =>
    volumes.flatMap(({ type, source = '', read_only }) => (type === 'bind' && !read_only ? normalPath(source) : [])),
  );
  const outline = Object.values(outlineOf(name, model) ?? {}).flatMap(({ mounts = [] }) => mounts);
  const declared = outline.filter(({ hasDevice }) => !hasDevice).map(({ volume }) => volume);
  return [
    ...own,
    ...folders.filter((folder) => !isOfSystem(folder)),
    ...outline.map(({ volume }) => volume),
    ...storedEntries(old).map(({ source }) => source),
  ].some((volume) => !declared.includes(volume) && policyOf(volume, before) !== policyOf(volume, after));
}
