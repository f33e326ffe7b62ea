import {
  type ComposeProblem,
  keyOf,
  type Path,
  type Scope,
  Source,
  type VariableUse,
  type WrittenValue,
} from '../yaml/source';

/** The place in a compose file where a value of the merged document was written. */
export interface ValueOrigin {
  source: Source;
  path: Path;
}

/** The origin of a value, and whether the value is whole from there, or a mapping or list that the merge has made. */
export type MergedPart = ValueOrigin & { kind: 'whole' | 'mapping' | 'list' };

/** A use of variables in a file, with the path that its value has in the merged document. */
export interface UseIn {
  source: Source;
  use: VariableUse;
}

/** Lists the uses of files whose values keep their paths. */
export function usesIn(layers: readonly Source[]): UseIn[] {
  return layers.flatMap((source) => source.uses.map((use) => ({ source, use })));
}

/**
 * Keys under which values of several files can remain: lists that are appended, and options that depend on the driver.
 */
const MIXED = ['dns', 'dns_search', 'extra_hosts', 'tmpfs', 'env_file', 'logging'];

/** Several files that are read as one document. Reports problems in the file where the value was written. */
export class LayeredSource extends Source {
  /** @param parts by the key of a path */
  constructor(
    private readonly layers: readonly Source[],
    private readonly parts: ReadonlyMap<string, MergedPart>,
    private readonly root: Source,
    uses: readonly UseIn[],
  ) {
    super(root.file, root.scopeAt([]), root.unknown);
    for (const one of uses) if (this.remains(one)) this.record(one.use);
  }

  /** Returns false if another file replaces or removes the value. In doubt it remains, as it may be secret. */
  private remains({ source, use: { path } }: UseIn): boolean {
    // The merge changes the positions in lists.
    const position = path.findIndex((key) => typeof key === 'number');
    const keys = position === -1 ? path : path.slice(0, position);
    const { part, below } = this.partAt(keys);
    if (part.kind === 'mapping') return below.length === 0;
    const isMixed = part.kind === 'list' || position !== -1 || keys.some((key) => MIXED.includes(String(key)));
    return isMixed || part.source === source;
  }

  /** The problems found so far, file by file. */
  override get problems(): ComposeProblem[] {
    return this.layers.flatMap(({ problems }) => problems);
  }

  /** The warnings so far, file by file. */
  override get warnings(): ComposeProblem[] {
    return this.layers.flatMap(({ warnings }) => warnings);
  }

  override scopeAt(path: Path): Scope {
    const { source, path: at } = this.originOf(path);
    return source.scopeAt(at);
  }

  override writtenAt(path: Path): string | undefined {
    const { source, path: at } = this.originOf(path);
    return source.writtenAt(at);
  }

  override typedAt(path: Path): WrittenValue | undefined {
    const { source, path: at } = this.originOf(path);
    return source.typedAt(at);
  }

  override report(path: Path, message: string): void {
    const { source, path: at } = this.originOf(path);
    source.report(at, message);
  }

  override warn(path: Path, message: string): void {
    const { source, path: at } = this.originOf(path);
    source.warn(at, message);
  }

  override retract(path: Path): void {
    const { source, path: at } = this.originOf(path);
    source.retract(at);
  }

  override retractWhere(isUnused: (path: Path) => boolean): void {
    for (const layer of this.layers) layer.retractWhere(isUnused);
  }

  override problemAt(path: Path, message: string): ComposeProblem {
    const { source, path: at } = this.originOf(path);
    return source.problemAt(at, message);
  }

  private originOf(path: Path): ValueOrigin {
    const { part, below } = this.partAt(path);
    return { source: part.source, path: [...part.path, ...below] };
  }

  /** Returns the innermost part that contains a path, and the rest of the path. */
  private partAt(path: Path): { part: MergedPart; below: Path } {
    for (let length = path.length; length >= 0; length -= 1) {
      const part = this.parts.get(keyOf(path.slice(0, length)));
      if (part) return { part, below: path.slice(length) };
    }
    return { part: { source: this.root, path: [], kind: 'whole' }, below: path };
  }
}
