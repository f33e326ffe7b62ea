/** The labels of nodes: which belong to the user and which to the provider, and what a valid label is. */
import type { Problem } from '../../problem';
import { isVolumeLabel } from '../data/volumes/marks';
import { isMissingImageLabel } from '../missing-images';

/**
 * Label namespaces that are reserved for Docker.
 * Source: https://docs.docker.com/engine/manage-resources/labels/#key-format-recommendations
 */
const RESERVED_NAMESPACES = ['com.docker.', 'io.docker.', 'org.dockerproject.'];

/**
 * Node label with the availability from before a rolling update drained the node. The next run restores it if the
 * update was interrupted. Managed by the provider, and hidden from users.
 */
export const AVAILABILITY_LABEL = 'pulumi-swarm.availability-before-change';

/** Returns a node's labels without those that the provider manages. */
export function userLabels(labels: Record<string, string> | null | undefined): Record<string, string> {
  return Object.fromEntries(
    Object.entries(labels ?? {}).filter(([key]) => key !== AVAILABILITY_LABEL && !isContentLabel(key)),
  );
}

/**
 * Returns the labels that say which volumes a node has, and which images it lacks. Every change of a node keeps them.
 */
export function contentLabels(labels: Record<string, string> | null | undefined): Record<string, string> {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([key]) => isContentLabel(key)));
}

function isContentLabel(key: string): boolean {
  return isVolumeLabel(key) || isMissingImageLabel(key);
}

/** What to do with labels that were set outside the environment. */
export type OtherLabels = 'remove' | 'keep';

/**
 * Returns the labels that a node should have.
 * @param current its labels now
 * @param formerly keys that the environment set earlier: they are removed if they aren't wanted any more, even with
 * `keep`
 */
export function targetLabels(
  current: Record<string, string>,
  wanted: Record<string, string>,
  formerly: readonly string[],
  others: OtherLabels,
): Record<string, string> {
  if (others === 'remove') return wanted;
  const kept = Object.entries(current).filter(([key]) => !formerly.includes(key));
  return { ...Object.fromEntries(kept), ...wanted };
}

/** Returns every problem of node or engine labels. */
export function checkLabels(labels: Record<string, string>, path: string): Problem[] {
  return Object.entries(labels).flatMap(([key, value]) => [
    ...checkLabelKey(key, `${path}.${key}`),
    ...checkLabelValue(value, `${path}.${key}`),
  ]);
}

/**
 * Checks a label key: letters, digits, dots, hyphens and underscores, with a letter or digit at both ends.
 *
 * Docker accepts any key, but placement constraints only support these characters (swarmkit manager/constraint), so
 * other node labels could never be used. Engine labels follow the same rule.
 */
function checkLabelKey(key: string, path: string): Problem[] {
  const shown = JSON.stringify(key);
  const scopePrefix = SCOPE_PREFIX.exec(key);
  if (scopePrefix) {
    return [
      {
        path,
        message: `${shown} is not a valid label key: write ${key.slice(scopePrefix[0].length)} without ${scopePrefix[0]}, which is only used in constraints`,
      },
    ];
  }
  if (!/^[a-z0-9]([a-z0-9._-]*[a-z0-9])?$/i.test(key)) {
    const message = `${shown} is not a valid label key: only letters, digits, dots, hyphens and underscores are allowed, with a letter or digit at both ends`;
    return [{ path, message }];
  }
  const reserved = RESERVED_NAMESPACES.find((namespace) => key.toLowerCase().startsWith(namespace));
  return reserved
    ? [{ path, message: `${shown} is not allowed: ${reserved}* is reserved for Docker; use another prefix` }]
    : [];
}

const SCOPE_PREFIX = /^(node|engine)\.labels\./;

/** Checks that a label value is one line of text. */
function checkLabelValue(value: string, path: string): Problem[] {
  // oxlint-disable-next-line no-control-regex -- it searches for control characters
  const bad = /[\u0000-\u001f\u007f]/.test(value);
  return bad ? [{ path, message: 'a label value must be one line of text without control characters' }] : [];
}
