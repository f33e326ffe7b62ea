/**
 * Resolves `include`: merges other compose files into the one that names them. Source: Compose specification,
 * 14-include.md.
 */
import * as path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { MAX_INCLUDES, MAX_LEVELS, TOO_DEEP } from '../../input-limits';
import { isRecord } from '../../records';
import type { Layer } from '../merge';
import { inheritFile } from '../merge/inherit';
import { without } from '../merge/remove';
import { leaf, sizeOf, toDocument, type Tree, treeOf } from '../merge/tree';
import { INCLUDE_KEYS, TOP_KEYS } from '../support';
import { LimitError } from '../yaml/budget';
import { Cursor, present } from '../yaml/cursor';
import { fileIn, type Scope, Source } from '../yaml/source';
import { withExtends } from './extends';
import { type Document, inFolder, type Reading } from './reading';
import { type VariableFile, withVariableFiles } from './variables';

/** The sections that a file takes from the files that it includes. */
const SECTIONS = ['services', 'networks', 'volumes', 'configs', 'secrets'];

/**
 * Resolves `include` and then `extends` of a compose file, so that a service can extend an included one.
 * @param chain paths of the files that include it, and its own
 */
export function resolveDocument(document: Document, reading: Reading, chain: readonly string[]): Document {
  const { removed } = document;
  return { ...withExtends({ ...withIncludes(document, reading, chain), removed }, reading), removed };
}

/**
 * As in docker compose, the file's own content is merged over included content, and earlier entries over later ones.
 */
function withIncludes(document: Document, reading: Reading, chain: readonly string[]): Layer {
  const at = new Cursor(document.source, [], document.value).at('include');
  if (!at.present || !reading.isKnown(at)) return document;
  // `items` reports a value that isn't a list. The included files are then missing from the stack.
  if (!Array.isArray(at.value)) reading.isWhole = false;
  const included = at.items().flatMap((entry) => {
    const layer = readEntry(entry, reading, chain);
    return layer ? [{ entry, ...layer }] : [];
  });
  warnOfConflicts(included);
  const trees = included.map((layer) => without(treeOfLayer(layer), document.removed));
  const own = without(treeOfLayer(document), [['include']]);
  const tree = [...trees.toReversed(), own].reduce((base, over) => inheritFile(base, over));
  return toDocument(tree, [document.source, ...included.map(({ source }) => source)]);
}

function treeOfLayer({ source, value }: Layer): Tree {
  return leaf(source, [], value);
}

/** Reads an entry of `include`: a compose application of its own, with its own folder and variables. */
function readEntry(entry: Cursor, reading: Reading, chain: readonly string[]): Layer | undefined {
  const paths = isRecord(entry.value) ? entry.support(INCLUDE_KEYS).at('path') : entry;
  const pathCursors = Array.isArray(paths.value) && paths.value.length > 0 ? paths.items() : [paths];
  const files = present(pathCursors.map((at) => reading.pathAt(at)));
  const [first] = files;
  if (first === undefined || files.length < pathCursors.length) return undefined;
  const scope = scopeOf(entry, first, reading);
  const documents = present(pathCursors.map((at, index) => readFile(at, files[index] ?? '', scope, reading, chain)));
  const [lowest, ...laterDocuments] = documents;
  if (!lowest || documents.length < pathCursors.length) return undefined;
  const merged = laterDocuments.reduce(
    (base, over) => inheritFile(without(base, over.removed), treeOfLayer(over)),
    treeOfLayer(lowest),
  );
  const { values, characters } = sizeOf(merged);
  // Nested includes count against the stack's size limit once more. Those of the top file were counted when read.
  if (chain.length > 1) reading.budget.spend(entry, values, characters);
  const sources = documents.map(({ source }) => source);
  return withBuildContexts(toDocument(merged, sources), new Source(lowest.source.file, scope));
}

/** Reads one included file with its own includes. Returns undefined if it is unknown, unreadable or in a cycle. */
function readFile(
  at: Cursor,
  file: string,
  scope: Scope,
  reading: Reading,
  chain: readonly string[],
): Document | undefined {
  reading.included += 1;
  if (reading.included > MAX_INCLUDES)
    throw new LimitError(at.problem(`the stack includes more than the limit of ${MAX_INCLUDES} files; split it`));
  if (chain.length > MAX_LEVELS) throw new LimitError(at.problem(TOO_DEEP));
  if (chain.includes(file)) {
    const cycle = [...chain.slice(chain.indexOf(file)), file].join(' → ');
    reading.failAt(at, `the files include each other in a cycle: ${cycle}; remove one of these entries`);
    return undefined;
  }
  const document = reading.documentAt(at, file, scope);
  if (!document) return undefined;
  const root = new Cursor(document.source, [], document.value).support({ ...TOP_KEYS, name: 'honoured' });
  if (root.present && !isRecord(root.value)) reading.isWhole = false;
  const { source, value, removed } = resolveDocument(document, reading, [...chain, file]);
  const sections = Object.entries(isRecord(value) ? value : {}).filter(([key]) => SECTIONS.includes(key));
  return { source, value: Object.fromEntries(sections), removed };
}

/**
 * Returns the folder and variables of an entry. Its folder is `project_directory`, or else that of its first file. It
 * adds the variables of its `env_file`, or else those of an optional `.env` in that folder.
 * @param first path of the entry's first file
 */
function scopeOf(entry: Cursor, first: string, reading: Reading): Scope {
  const folder = entry.at('project_directory').file() ?? path.posix.dirname(first);
  const scope = inFolder(entry.scope, folder);
  const named = entry.at('env_file');
  const given = (Array.isArray(named.value) ? named.items() : [named]).flatMap((at): VariableFile[] => {
    const file = at.file();
    return file === undefined ? [] : [{ path: file, at, required: true }];
  });
  const defaultFile = { path: fileIn(scope, '.env'), at: entry, required: false };
  return withVariableFiles(scope, given.length > 0 ? given : [defaultFile], reading);
}

/**
 * Gives each `build` without a `context` the folder of the included application. This happens before the merge, as the
 * default would otherwise become the folder of the including file.
 * @param includedSource a source with the scope of the included application
 */
function withBuildContexts(layer: Layer, includedSource: Source): Layer {
  const withoutContext = new Cursor(layer.source, [], layer.value)
    .at('services')
    .records()
    .filter(([, service]) => isRecord(service.at('build').value) && !service.at('build').at('context').present);
  if (withoutContext.length === 0) return layer;
  const root = { source: includedSource, path: [] };
  const defaults = withoutContext.map(([name, service]): [string, Tree] => {
    return [name, leaf(includedSource, service.path, { build: { context: '.' } })];
  });
  const tree = inheritFile(treeOf(root, { services: treeOf(root, defaults) }), treeOfLayer(layer));
  return toDocument(tree, [layer.source]);
}

/** Warns of services that two entries declare differently, which is rarely intended. */
function warnOfConflicts(included: readonly (Layer & { entry: Cursor })[]): void {
  const first = new Map<string, Cursor>();
  for (const { entry, source, value } of included) {
    for (const [name, service] of new Cursor(source, [], value).at('services').records()) {
      const other = first.get(name);
      if (!other) first.set(name, service);
      else if (!isDeepStrictEqual(other.value, service.value))
        entry.warn(`${other.problem('').file} has a service ${name} too, which is merged over this one`);
    }
  }
}
