/**
 * Compares a host in the state with the wanted one, without connecting to the machine. It does so part by part: a part
 * is one top-level input of the host, such as `sysctl` or `firewall`.
 */
import { isRecord, mapValues } from '../../../core/records';
import { childPath, type Unknown } from '../../../core/state/values';
import { type Diff, type Existing, type PreviewInputs } from '../../protocol/resource';
import { deepDiff, identityDiff, isResolved, valueDiff } from '../../run/inputs';
import { uncheckedDiff } from '../../run/outages/unchecked';
import { PART_NAMES, partOf, type HostInputs, type HostOutputs, type PartName } from './properties';

type Changes = Diff['changes'];

/**
 * Path of the change if the names, addresses or keys of the other hosts have changed. `told` is the output with a
 * digest of these (member.ts).
 */
export const OTHER_HOSTS = 'told';

/**
 * Returns the changes of a host, drift included.
 * @param membersDigest digest of the data about other hosts; undefined if it is unknown or not used
 */
export function hostChanges(
  { inputs, outputs }: Existing<HostInputs, HostOutputs>,
  news: PreviewInputs<HostInputs>,
  membersDigest: string | Unknown | undefined,
): Changes {
  // Parts that are no longer declared are not changed.
  const given = PART_NAMES.filter((name) => news[name] !== undefined);
  const parts = given.map((name) => partChanges(name, inputs[name], news[name]));
  const drift = driftedPaths(outputs, news).map((path): Changes => ({ [inputAt(path, news)]: { kind: 'update' } }));
  return {
    ...valueDiff('name', inputs.name, news.name),
    ...identityDiff(inputs.connection, news.connection),
    ...(Object.assign({}, ...drift, ...parts) as Changes),
    ...(membersDigest === undefined ? {} : valueDiff(OTHER_HOSTS, outputs.told, membersDigest, { input: false })),
    ...uncheckedDiff(outputs),
  };
}

function partChanges(name: PartName, before: unknown, wanted: unknown): Changes {
  // The order of names is irrelevant, and so is whether the value of a parameter is a number or a text.
  if (name === 'packages' || name === 'kernelModules') return valueDiff(name, sorted(before), sorted(wanted));
  return name === 'sysctl' ? deepDiff(name, asTexts(before), asTexts(wanted)) : deepDiff(name, before, wanted);
}

const sorted = (value: unknown): unknown => {
  return Array.isArray(value) && isResolved(value)
    ? value.map(String).sort((one, other) => (one < other ? -1 : 1))
    : value;
};

const asTexts = (value: unknown): unknown => {
  return isRecord(value) ? mapValues(value, (one) => (typeof one === 'number' ? String(one) : one)) : value;
};

/**
 * Returns the path of the input for a setting on the machine, so that drift has the same names as the program:
 * `sysctl["vm.max_map_count"]` for `sysctl.vm.max_map_count`. If the input has no such key, returns the name of the
 * part.
 */
function inputAt(path: string, news: PreviewInputs<HostInputs>): string {
  const part = partOf(path);
  const [value, key] = [(news as Record<string, unknown>)[part], path.slice(part.length + 1)];
  return isRecord(value) && key in value ? childPath(part, key) : part;
}

/** Returns the paths of drift that a refresh has found, in parts that are still declared. */
export function driftedPaths({ expected = {} }: HostOutputs, news: PreviewInputs<HostInputs>): string[] {
  return Object.keys(expected).filter((path) => (news as Record<string, unknown>)[partOf(path)] !== undefined);
}
