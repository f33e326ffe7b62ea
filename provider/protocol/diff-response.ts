/** Converts the diff of a resource to the format of the Pulumi engine. */
import { isDeepStrictEqual } from 'node:util';
import * as rpc from '@pulumi/pulumi/proto/provider_pb';
import { isRecordOrList } from '../../core/records';
import { childPath, pathSegments, type PropertyMap, type PropertyPath } from '../../core/state/values';
import { type Diff } from './resource';
import { decode, type Encoded } from './values';

const { Kind } = rpc.PropertyDiff;
const KINDS = {
  add: { keep: Kind.ADD, replace: Kind.ADD_REPLACE },
  update: { keep: Kind.UPDATE, replace: Kind.UPDATE_REPLACE },
  delete: { keep: Kind.DELETE, replace: Kind.DELETE_REPLACE },
};

/**
 * Returns the detailed diff, with the kind of change for each path.
 * @param ignored top-level properties that the program excludes with `ignoreChanges`
 * @param news the new inputs as they are stored
 */
export function diffResponse(diff: Diff, ignored: string[], news: Encoded): rpc.DiffResponse {
  const changed = Object.entries(diff.changes).filter(([path]) => !ignored.includes(topLevel(path)));
  const stored = changed.length > 0 ? decode(news).value : {};
  const changes = changed.map(([path, change]) => [storedPath(path, stored), change] as const);
  const { DIFF_NONE, DIFF_SOME } = rpc.DiffResponse.DiffChanges;
  const response = new rpc.DiffResponse()
    .setChanges(changes.length > 0 ? DIFF_SOME : DIFF_NONE)
    .setDiffsList([...new Set(changes.map(([path]) => topLevel(path)))])
    .setReplacesList(changes.filter(([, change]) => change.replace).map(([path]) => topLevel(path)))
    .setDeletebeforereplace(diff.deleteBeforeReplace ?? false)
    .setHasdetaileddiff(true);
  for (const [path, change] of changes) {
    const kind = KINDS[change.kind][change.replace ? 'replace' : 'keep'];
    response.getDetaileddiffMap().set(path, new rpc.PropertyDiff().setKind(kind).setInputdiff(change.input ?? true));
  }
  return response;
}

/**
 * Returns the diff of the provider's configuration, which never replaces a resource.
 * @param keys the keys to compare
 */
export function configurationDiff(request: rpc.DiffRequest, keys: readonly string[] = []): rpc.DiffResponse {
  const old = decode(request.getOldInputs()).value;
  const news = decode(request.getNews()).value;
  const changed = keys.filter((key) => !isDeepStrictEqual(old[key], news[key]));
  const { DIFF_NONE, DIFF_SOME } = rpc.DiffResponse.DiffChanges;
  return new rpc.DiffResponse().setChanges(changed.length > 0 ? DIFF_SOME : DIFF_NONE).setDiffsList(changed);
}

/**
 * Shortens a path to the value that the state really has. For example, if a connection is stored as one text,
 * `connection.hostKey` becomes `connection`. The engine looks the path up to show the old and the new value.
 */
function storedPath(path: PropertyPath, stored: PropertyMap): PropertyPath {
  let value: unknown = stored;
  let pathSoFar: PropertyPath = '';
  for (const key of pathSegments(path)) {
    if (typeof value === 'string') return pathSoFar;
    value = isRecordOrList(value) ? value[key] : undefined;
    pathSoFar = childPath(pathSoFar, key);
  }
  return path;
}

/** Returns the top-level property of a path: `labels` for `labels["a.b"]`. */
function topLevel(path: PropertyPath): string {
  return /^[^.[]*/.exec(path)?.[0] ?? path;
}
