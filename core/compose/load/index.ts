/**
 * Reads all files of a stack into one document. The steps are: `.env` files, `include` and `extends` of each compose
 * file, its `env_file`s, the merge of the files, the overrides of the environment file, and profiles.
 */
import * as path from 'node:path';
import { isRecord } from '../../records';
import { withEnvFiles } from '../env-files';
import { type Layer, mergeLayers } from '../merge';
import { applyOverrides } from '../merge/overrides';
import { without } from '../merge/remove';
import { leaf, toDocument } from '../merge/tree';
import type { ComposeFile } from '../parse';
import { Cursor } from '../yaml/cursor';
import { type Path, type Scope, Source } from '../yaml/source';
import { resolveDocument } from './include';
import { applyProfiles, type Profiles } from './profiles';
import type { Reading } from './reading';
import { withVariableFiles } from './variables';

/** Value of variables that are still unknown. */
export const STAND_IN = '?';

/** Path of problems with `variablesFrom`, which belong to no file. */
export const VARIABLES_FROM = 'variablesFrom';

/**
 * Returns the content of a stack; undefined if it is unknown, or if a problem leaves some of it missing.
 * @param reading collects the files and problems of each step, and notes when content is missing or unknown
 * @throws LimitError
 */
export function loadStack(compose: ComposeFile, reading: Reading): (Layer & { profiles: Profiles }) | undefined {
  const { text, file, layers = [], given = [], overrides = {}, overridesPlace } = compose;
  const mustStop = (): boolean => !reading.isWhole || reading.isUnknown;
  const scope = scopeOf(compose, reading);
  if (mustStop()) return undefined;
  const documents = [{ text, file }, ...layers].map((layer, index) => {
    const document = reading.document(layer.text, layer.file, scope);
    // Secret and unknown values that the caller has put into the first file are tracked like variables.
    if (index === 0) for (const { path: at, name } of given) document.source.use(at, [name]);
    return resolveDocument(document, reading, [path.relative(path.dirname(file), layer.file || '.')]);
  });
  // The `!reset` and `!override` of later files apply before env files are read, as a later file may remove `env_file`
  // itself, or only `environment`.
  const layersWithEnv = documents.map((document, index) => {
    const removed = documents.slice(index + 1).flatMap((later) => later.removed);
    return withEnvFiles(withoutValues(document, removed), reading);
  });
  if (mustStop()) return undefined;
  const merged = layers.length === 0 && layersWithEnv[0] ? layersWithEnv[0] : mergeLayers(layersWithEnv);
  // Overrides come from no file, so they get an empty source for their problems.
  const overridden =
    Object.keys(overrides).length === 0
      ? merged
      : applyOverrides(merged, overrides, reading.add(new Source('', scope, reading.unknown)), overridesPlace);
  const stack = applyProfiles(overridden, compose.profiles, reading);
  if (mustStop()) return undefined;
  retractUnusedServices(stack, reading);
  return stack;
}

function scopeOf(
  { variables = {}, unknown = [], variablesFrom = [], envFileFormat }: ComposeFile,
  reading: Reading,
): Scope {
  const standIns = Object.fromEntries(unknown.map((name) => [name, STAND_IN]));
  const scope: Scope = {
    variables: { ...variables, ...standIns },
    origins: new Map(),
    folder: '',
    envFileFormat,
  };
  // An empty source collects the problems of `variablesFrom`, which is in no compose file.
  const at = new Cursor(reading.add(new Source('', scope)), [VARIABLES_FROM], null);
  const files = variablesFrom.map((file) => ({ path: file, at, required: true }));
  return withVariableFiles(scope, files, reading);
}

function withoutValues(layer: Layer, removed: readonly Path[]): Layer {
  const { source, value } = layer;
  return removed.length === 0 ? layer : toDocument(without(leaf(source, [], value), removed), [source]);
}

/** Removes problems, such as missing variables, of services that neither run nor are extended by one that runs. */
function retractUnusedServices({ source, value }: Layer, reading: Reading): void {
  const { value: services } = new Cursor(source, [], value).at('services');
  if (!isRecord(services)) return;
  const used = new Set(Object.keys(services).flatMap((name) => [name, ...(reading.bases.get(name) ?? [])]));
  source.retractWhere(([section, name]) => section === 'services' && typeof name === 'string' && !used.has(name));
}
