/**
 * The record that the parser keeps for each compose file: the line of each value, the values that use variables, and
 * the problems and warnings. The uses tell later steps which values are secret, or unknown in a preview.
 */
import { posix } from 'node:path';
import { type Problem } from '../../problem';
import type { EnvFileFormat } from '../../settings/values';
import { PathSet } from './paths';

/** A path in a compose file: keys and list indices. */
export type Path = readonly (string | number)[];

/** A problem in a compose file, or a warning about something that swarm ignores. */
export interface ComposeProblem extends Problem {
  /** Empty if the stack was passed as an object. */
  file: string;
  line: number;
  /** With dots, such as `services.web.container_name`; empty for the whole file. */
  path: string;
}

/** A value that contains variables, or other values that the caller inserted by name. */
export interface VariableUse {
  path: Path;
  names: readonly string[];
  /** The text before the replacement; undefined if the whole value was inserted. */
  written?: string;
  /** The values of those variables that come from `.env` files. */
  fromFiles: readonly string[];
}

/**
 * Formats a problem as one line: `stacks/home/compose.yaml:12: services.web.ports: must be a list`. Leaves out the file
 * and the line if the stack was passed as an object.
 */
export function formatProblem({ file, line, path, message }: ComposeProblem): string {
  // For a compose object, `file` comes from `objectAt`, and is shown without its brackets and without a line.
  const [, location = `${file}:${line}`] = /^<(.*)>$/.exec(file) ?? [];
  return [...(file === '' ? [] : [location]), ...(path === '' ? [] : [path]), message].join(': ');
}

/**
 * Returns the `file` for a stack that was passed as an object, so that its problems name the argument that has it.
 * @param argumentPath such as `stacks.shop.compose`
 */
export function objectAt(argumentPath: string): string {
  return `<${argumentPath}>`;
}

/** A value, and its text in the file. */
export interface WrittenValue {
  value: unknown;
  text: string;
}

/** The variables and the folder with which the values of a compose file are read. An included file has its own. */
export interface Scope {
  variables: Readonly<Record<string, string>>;
  /** For variables from files: the names of the files and of the other variables that their values come from. */
  origins: ReadonlyMap<string, readonly string[]>;
  /** Where relative paths start, from the folder of the first compose file; empty for that folder. */
  folder: string;
  /**
   * With `raw`, env files and empty values under `environment` are read as in docker stack deploy. Default: `compose`.
   */
  envFileFormat?: EnvFileFormat;
}

/** Returns a path from the folder of the first compose file. */
export function fileIn({ folder }: Scope, file: string): string {
  return folder === '' || posix.isAbsolute(file) ? file : posix.join(folder, file);
}

/** Problems or warnings, without duplicates. */
class Findings {
  private readonly byText = new Map<string, ComposeProblem>();
  private readonly byPath = new Map<string, { path: Path; texts: string[] }>();

  /** In the order of the file. */
  get all(): ComposeProblem[] {
    return [...this.byText.values()].sort((one, other) => one.line - other.line);
  }

  add(path: Path, problem: ComposeProblem): void {
    const text = formatProblem(problem);
    const atPath = this.byPath.get(keyOf(path)) ?? { path, texts: [] };
    atPath.texts.push(text);
    this.byPath.set(keyOf(path), atPath);
    this.byText.set(text, problem);
  }

  remove(path: Path): void {
    for (const text of this.byPath.get(keyOf(path))?.texts ?? []) this.byText.delete(text);
    this.byPath.delete(keyOf(path));
  }

  removeWhere(matches: (path: Path) => boolean): void {
    for (const { path } of this.byPath.values()) if (matches(path)) this.remove(path);
  }
}

/** A compose file that is being read. Knows the line of each value, and collects problems and warnings. */
export class Source {
  private readonly lines = new Map<string, number>();
  private readonly written = new Map<string, string>();
  private readonly typed = new Map<string, WrittenValue>();
  private readonly unusable = new Set<string>();
  private readonly problemList = new Findings();
  private readonly warningList = new Findings();
  private readonly used: VariableUse[] = [];
  private readonly unknownValues = new PathSet();

  /** @param unknown names of variables, and of other inserted values, that are still unknown in this preview */
  constructor(
    readonly file: string,
    private readonly scope: Scope,
    readonly unknown: ReadonlySet<string> = new Set(),
  ) {}

  /** Returns the scope of the file in which a value was written. */
  scopeAt(_path: Path): Scope {
    return this.scope;
  }

  /** All values that contain variables. */
  get uses(): readonly VariableUse[] {
    return this.used;
  }

  /** Records that a value contains variables. */
  use(path: Path, names: readonly string[], written?: string, { variables, origins } = this.scopeAt(path)): void {
    const distinctNames = [...new Set(names)];
    this.record({
      path,
      names: distinctNames.flatMap((name) => [name, ...(origins.get(name) ?? [])]),
      written,
      fromFiles: distinctNames.flatMap((name) => (origins.has(name) ? (variables[name] ?? []) : [])),
    });
  }

  protected record(use: VariableUse): void {
    this.used.push(use);
    if (use.names.some((name) => this.unknown.has(name))) this.unknownValues.add(use.path);
  }

  /**
   * Returns true if the value at a path, or a value that contains it, uses a variable that is still unknown.
   * @param orInside if true, an unknown value inside it counts too. Default: true below a service, as for
   * `services.web.ports`, but false for a whole service, whose other keys can still be checked
   */
  dependsOnUnknown(path: Path, { orInside = path.length > 2 } = {}): boolean {
    return this.unknownValues.hasStartOf(path) || (orInside && this.unknownValues.hasBelow(path));
  }

  /** The problems so far, in the order of the file. */
  get problems(): ComposeProblem[] {
    return this.problemList.all;
  }

  /** The warnings so far, in the order of the file. */
  get warnings(): ComposeProblem[] {
    return this.warningList.all;
  }

  setLine(path: Path, line: number): void {
    this.lines.set(keyOf(path), line);
  }

  /** Stores the text of a value before its variables are replaced. */
  setWritten(path: Path, text: string): void {
    this.written.set(keyOf(path), text);
  }

  /**
   * Returns the original text, for messages: a variable may contain a secret. Undefined if no variable was replaced.
   */
  writtenAt(path: Path): string | undefined {
    return this.written.get(keyOf(path));
  }

  /** Stores the text of a value that YAML parses as a number or similar: `1.10`, `0440`, `True`. */
  setTyped(path: Path, typed: WrittenValue): void {
    this.typed.set(keyOf(path), typed);
  }

  typedAt(path: Path): WrittenValue | undefined {
    return this.typed.get(keyOf(path));
  }

  /** Reports problems of a text, and ignores all further problems of the same value. */
  reportUnusable(path: Path, messages: readonly string[]): void {
    for (const message of messages) this.report(path, message);
    this.unusable.add(keyOf(path));
  }

  report(path: Path, message: string, more: Pick<Partial<ComposeProblem>, 'line' | 'code'> = {}): void {
    if (this.unusable.has(keyOf(path))) return;
    this.problemList.add(path, { ...this.problemAt(path, message, more.line), ...(more.code && { code: more.code }) });
  }

  warn(path: Path, message: string): void {
    this.warningList.add(path, this.problemAt(path, message));
  }

  /** Removes the problems and warnings at a path, because the value isn't used. */
  retract(path: Path): void {
    for (const findings of [this.problemList, this.warningList]) findings.remove(path);
  }

  /** Removes the problems and warnings of unused values, by their paths in the files where they were written. */
  retractWhere(isUnused: (path: Path) => boolean): void {
    for (const findings of [this.problemList, this.warningList]) findings.removeWhere(isUnused);
  }

  /** Returns a problem at a path, for checks that run after parsing. */
  problemAt(path: Path, message: string, line = this.lineOf(path)): ComposeProblem {
    return { file: this.file, line, path: dotted(path), message };
  }

  /** Returns the line of a path, or of the nearest parent that has one. */
  private lineOf(path: Path): number {
    for (let length = path.length; length > 0; length -= 1) {
      const line = this.lines.get(keyOf(path.slice(0, length)));
      if (line !== undefined) return line;
    }
    return 1;
  }
}

/** Returns a text that is unique for the path. */
export function keyOf(path: Path): string {
  return JSON.stringify(path);
}

function dotted(path: Path): string {
  return path.reduce<string>((text, key) => {
    if (typeof key === 'number') return `${text}[${key}]`;
    return text === '' ? key : `${text}.${key}`;
  }, '');
}
