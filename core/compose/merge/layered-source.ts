/**
 * After compose files are merged into one document, traces each value back to the file and path where it was written.
 * So a problem is reported at the right line, and a value is read with the variables and folder of its own file.
 */
import {
  type ComposeProblem,
  keyOf,
  type Path,
  type Scope,
  Source,
  type VariableUse,
  type WrittenValue,
} from '../yaml/source';

/** The file and path at which a value of the merged document was written. */
export interface ValueOrigin {
  source: Source;
  path: Path;
}

/**
 * The origin of a value. `whole`: the value, with everything in it, comes from there. `mapping` and `list`: the merge
 * has assembled it, and each of its entries has an origin of its own.
 */
export type MergedOrigin = ValueOrigin & { kind: 'whole' | 'mapping' | 'list' };

/** A use of variables in a file, with the path that its value has in the merged document. */
export interface UseIn {
  source: Source;
  use: VariableUse;
}

/** Lists the uses of variables in these files, under the paths that they have there. */
export function usesIn(layers: readonly Source[]): UseIn[] {
  return layers.flatMap((source) => source.uses.map((use) => ({ source, use })));
}

/**
 * Keys under which values of several files can remain: lists that are appended, and options that depend on the driver.
 */
const MIXED = ['dns', 'dns_search', 'extra_hosts', 'tmpfs', 'env_file', 'logging'];

/** Several files that are read as one document. Reports problems in the file where the value was written. */
export class LayeredSource extends Source {
  /** @param origins by the `keyOf` of a path in the merged document */
  constructor(
    private readonly layers: readonly Source[],
    private readonly origins: ReadonlyMap<string, MergedOrigin>,
    private readonly root: Source,
    uses: readonly UseIn[],
  ) {
    super(root.file, root.scopeAt([]), root.unknown);
    for (const useInFile of uses) if (this.remains(useInFile)) this.record(useInFile.use);
  }

  /**
   * True if a value that uses variables is still in the merged document; false if another file has replaced or removed
   * it. In doubt it counts as still there, as the variable may be secret.
   */
  private remains({ source, use: { path } }: UseIn): boolean {
    // Only the path up to the first list is looked up, as the merge changes the positions in lists.
    const position = path.findIndex((key) => typeof key === 'number');
    const keys = position === -1 ? path : path.slice(0, position);
    const { origin, below } = this.nearestOrigin(keys);
    // Each entry of an assembled mapping has its own origin, so a key without one has been removed.
    if (origin.kind === 'mapping') return below.length === 0;
    // A list or a key of MIXED may have values of several files, so its origin doesn't tell whether this one is gone.
    const isMixed = origin.kind === 'list' || position !== -1 || keys.some((key) => MIXED.includes(String(key)));
    return isMixed || origin.source === source;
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
    const { origin, below } = this.nearestOrigin(path);
    return { source: origin.source, path: [...origin.path, ...below] };
  }

  /** Returns the origin of the innermost recorded value that contains a path, and in `below` the rest of the path. */
  private nearestOrigin(path: Path): { origin: MergedOrigin; below: Path } {
    for (let length = path.length; length >= 0; length -= 1) {
      const origin = this.origins.get(keyOf(path.slice(0, length)));
      if (origin) return { origin, below: path.slice(length) };
    }
    return { origin: { source: this.root, path: [], kind: 'whole' }, below: path };
  }
}
