/**
 * Resolves `extends` of services. Besides the values, a service inherits the records of which values use variables
 * (`uses`), so that an inherited secret or unknown value stays one. Source: Compose specification, 05-services.md.
 */
import * as path from 'node:path';
import { MAX_LEVELS, TOO_DEEP } from '../../input-limits';
import { grouped, isRecord } from '../../records';
import { hintAt } from '../../text/suggest';
import type { Layer } from '../merge';
import { inheritService } from '../merge/inherit';
import { type UseIn, usesIn } from '../merge/layered-source';
import { without } from '../merge/remove';
import { leaf, sizeOf, toDocument, type Tree, withEntries } from '../merge/tree';
import { EXTENDS_KEYS } from '../support/parts';
import { LimitError } from '../yaml/budget';
import { Cursor } from '../yaml/cursor';
import type { Path, Source } from '../yaml/source';
import { type Document, inFolder, type Reading } from './reading';

/** A service with everything that it inherits. */
interface Resolved {
  tree: Tree;
  /** Uses of variables, with their paths in the file that they come from. */
  uses: readonly UseIn[];
  /** Names of the services that it extends, directly or not. */
  bases: readonly string[];
}

/** The services of a compose file. */
class ServicesOfFile {
  /** The services that are resolved already, by name. Undefined for one that couldn't be resolved. */
  readonly resolved = new Map<string, Resolved | undefined>();
  readonly services: Cursor;
  /** Uses of variables, by service. */
  readonly uses: ReadonlyMap<string, UseIn[]>;
  /** Paths with `!reset` or `!override`, by service. The service doesn't inherit the values at these paths. */
  readonly removed: ReadonlyMap<string, Path[]>;

  constructor({ source, value, removed }: Document) {
    const serviceOf = ([section, name = '']: Path): string => (section === 'services' ? String(name) : '');
    this.services = new Cursor(source, [], value).at('services');
    this.uses = grouped(usesIn([source]), ({ use }) => serviceOf(use.path));
    this.removed = grouped(removed, serviceOf);
  }
}

/** Merges each service of a file over the one that it extends. */
export function withExtends(document: Document, reading: Reading): Layer {
  const { source, value } = document;
  const extending = new Cursor(source, [], value)
    .at('services')
    .records()
    .filter(([, service]) => service.at('extends').present);
  if (extending.length === 0) return document;
  const [file, resolver] = [new ServicesOfFile(document), new Resolver(reading)];
  const resolved = extending.flatMap(([name]) => {
    const service = resolver.resolve(file, name);
    return service ? [{ name, ...service }] : [];
  });
  for (const { name, bases } of resolved)
    reading.bases.set(name, new Set([...(reading.bases.get(name) ?? []), ...bases]));
  // An inherited use gets the path of the service that inherits it.
  const movedUses = resolved.flatMap(({ name, uses }) =>
    uses.map((inherited) => ({
      ...inherited,
      use: { ...inherited.use, path: ['services', name, ...inherited.use.path.slice(2)] },
    })),
  );
  const names = new Set<unknown>(resolved.map(({ name }) => name));
  const otherUses = usesIn([source]).filter(({ use }) => use.path[0] !== 'services' || !names.has(use.path[1]));
  const services = withEntries(
    treeAt(file.services),
    resolved.map(({ name, tree }) => [name, tree]),
  );
  const tree = withEntries(leaf(source, [], value), [['services', services]]);
  return toDocument(tree, [source, ...resolver.sources], [...otherUses, ...movedUses]);
}

function treeAt({ source, path: at, value = null }: Cursor): Tree {
  return leaf(source, at, value);
}

/** A service of a file. */
interface ServiceReference {
  file: ServicesOfFile;
  name: string;
}

class Resolver {
  private readonly files = new Map<string, ServicesOfFile | undefined>();
  /** The services that are being resolved, each extending the next. */
  private readonly chain: ServiceReference[] = [];

  constructor(private readonly reading: Reading) {}

  /** The sources of the other files that have been read. */
  get sources(): Source[] {
    return [...this.files.values()].flatMap((file) => file?.services.source ?? []);
  }

  /** Returns undefined if there is a problem, which is reported, or if something is unknown. */
  resolve(file: ServicesOfFile, name: string): Resolved | undefined {
    if (!file.resolved.has(name)) {
      this.chain.push({ file, name });
      file.resolved.set(name, this.merge(file, name));
      this.chain.pop();
    }
    return file.resolved.get(name);
  }

  private merge(file: ServicesOfFile, name: string): Resolved | undefined {
    const service = file.services.at(name);
    const own = { tree: without(treeAt(service), [['extends']]), uses: file.uses.get(name) ?? [], bases: [] };
    const at = service.at('extends');
    if (!at.present) return own;
    const extended = this.find(at, file);
    if (extended && 'problem' in extended) this.reading.failAt(extended.at, extended.problem);
    if (!extended || 'problem' in extended) return undefined;
    const base = this.resolve(extended.file, extended.name);
    if (!base) return undefined;
    if (base.bases.length >= MAX_LEVELS) throw new LimitError(at.problem(TOO_DEEP));
    const { values, characters } = sizeOf(base.tree);
    this.reading.budget.spend(at, Math.max(values, base.uses.length), characters);
    const removed = (file.removed.get(name) ?? []).map((removedPath) => removedPath.slice(2));
    return {
      tree: inheritService(without(base.tree, removed), own.tree),
      uses: [...base.uses, ...own.uses],
      bases: [extended.name, ...base.bases],
    };
  }

  /** Finds the service that `extends` names. Returns undefined if it is unknown, or its file can't be read. */
  private find(
    at: Cursor,
    currentFile: ServicesOfFile,
  ): ServiceReference | { at: Cursor; problem: string } | undefined {
    if (!this.reading.isKnown(at)) return undefined;
    const named = isRecord(at.value) ? at.support(EXTENDS_KEYS).at('service') : at;
    const name = typeof named.value === 'object' ? undefined : named.text();
    if (name === undefined) return { at, problem: 'must be the name of a service, or a mapping with service and file' };
    const file = at.at('file').present ? this.fileAt(at.at('file')) : currentFile;
    if (!file) return undefined;
    const base = file.services.at(name);
    if (!isRecord(base.value)) {
      if (!this.reading.isKnown(base)) return undefined;
      const hint = hintAt(name, isRecord(file.services.value) ? Object.keys(file.services.value) : []);
      const fileName = file === currentFile ? 'this file' : base.source.file;
      return { at: named, problem: `there is no service ${name} in ${fileName} (${hint})` };
    }
    if (this.chain.length > MAX_LEVELS) throw new LimitError(at.problem(TOO_DEEP));
    const start = this.chain.findIndex((link) => link.file === file && link.name === name);
    if (start === -1) return { file, name };
    const cycle = [...this.chain.slice(start).map((link) => link.name), name].join(' → ');
    return { at, problem: `the services extend each other in a cycle: ${cycle}; remove one of these extends` };
  }

  /** Reads another file once. Only its services matter, and their paths start at its own folder. */
  private fileAt(at: Cursor): ServicesOfFile | undefined {
    const file = this.reading.pathAt(at);
    if (file === undefined) return undefined;
    if (!this.files.has(file)) {
      const document = this.reading.documentAt(at, file, inFolder(at.scope, path.posix.dirname(file)));
      // A file that isn't valid YAML keeps its problems. In any other, only the problems of its services count.
      const isBroken = document?.value === null && document.source.problems.length > 0;
      if (!isBroken) document?.source.retractWhere(([section]) => section !== 'services');
      this.files.set(file, document && !isBroken ? new ServicesOfFile(document) : undefined);
    }
    return this.files.get(file);
  }
}
