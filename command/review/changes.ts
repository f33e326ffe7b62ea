/** Formats the changes of a preview as a diff, resource by resource, for the texts of `review` and `drift`. */
import { shown } from '../../core/compose/diff/describe';
import { overlap } from '../../core/compose/yaml/paths';
import { isRecordOrList } from '../../core/records';
import { pathSegments, type PropertyPath } from '../../core/state/values';
import { type PlannedResource, type ResourceChange } from './plan';

/** Types of resources that only record something in Pulumi's state, and change nothing on a machine. */
const RECORDS = ['Preflight', 'Claim', 'HostKey', 'KeyPair'].map((name) => `swarm:index:${name}`);

/** GitHub and GitLab color lines of a diff that begin with one of these characters. */
const SIGNS = { add: '+', update: '!', replace: '!', delete: '-' };

/** Sorts changes by type and name. Those of RECORDS only repeat other changes, so they are shown only if alone. */
export function worthShowing(changes: readonly ResourceChange[]): ResourceChange[] {
  const others = changes.filter(({ resource }) => !RECORDS.includes(resource.type));
  return [...(others.length > 0 ? others : changes)].sort((one, other) => (titleOf(one) < titleOf(other) ? -1 : 1));
}

/** Returns type and name, such as `Node n1`. */
export function titleOf({ resource: { type, name } }: ResourceChange): string {
  return `${type.split(':').pop() ?? type} ${name}`;
}

/**
 * Describes a change as lines of a diff: with the provider's description, or else with a line for each changed input.
 */
export function diffLines(change: ResourceChange): string[] {
  const { kind, diff, lines, resource, before = resource } = change;
  const title = `${SIGNS[kind]} ${titleOf(change)}${kind === 'replace' ? ' (replaced)' : ''}`;
  const details =
    lines.length > 0
      ? lines
      : Object.keys(diff)
          .sort()
          .map((path) => inputLine(path, before, resource));
  return [title, ...details.map((line) => `!   ${line}`)].map((line) => line.replaceAll(/\s*\n\s*/g, ' '));
}

export function keysOf(path: PropertyPath): string[] {
  return pathSegments(path).map(String);
}

/**
 * Returns a line such as `role: worker => manager`. It only says `changes` for a secret, and for any input of a stack,
 * whose variables may be private without being marked as secret.
 */
function inputLine(path: PropertyPath, before: PlannedResource, after: PlannedResource): string {
  const keys = keysOf(path);
  const isSecret = [...before.secretPaths, ...after.secretPaths].some((secret) => overlap(keys, keysOf(secret)));
  const valueIn = ({ inputs }: PlannedResource): string =>
    shown(keys.reduce<unknown>((value, key) => (isRecordOrList(value) ? value[key] : undefined), inputs));
  const [old, next] = [valueIn(before), valueIn(after)];
  const mustHideValues = isSecret || after.type === 'swarm:index:Stack';
  // Different values can have the same text, as `shown` cuts long ones.
  return mustHideValues || old === next ? `${path}: changes` : `${path}: ${old} => ${next}`;
}
