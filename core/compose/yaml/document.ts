/** Turns the parsed YAML of one compose file into plain values, as docker reads them. */
import { isAlias, isMap, isScalar, isSeq, type Node, type Pair, type Scalar, type YAMLMap } from 'yaml';
import { asTemplate, swarmActions } from '../../text/templates';
import type { ParsedYaml } from '../../yaml-documents';
import type { Budget } from './budget';
import { interpolate } from './interpolate';
import type { Path, Source } from './source';
import { OVERRIDE, RESET } from './text';
import type { YamlValue } from './value';

/**
 * Converts YAML to plain values. Resolves aliases and merge keys, replaces variables, and stores the line of each value
 * in `source`.
 * @returns the content without the values that have `!reset`, and the paths of those and of values with `!override`
 * @throws LimitError
 */
export function readDocument(yaml: ParsedYaml, source: Source, budget: Budget): { value: YamlValue; removed: Path[] } {
  const reader = new YamlReader(yaml, source, budget);
  return { value: reader.value(yaml.documents[0]?.contents ?? null, []), removed: reader.removed };
}

class YamlReader {
  readonly removed: Path[] = [];

  constructor(
    private readonly yaml: ParsedYaml,
    private readonly source: Source,
    private readonly budget: Budget,
  ) {}

  value(node: unknown, path: Path): YamlValue {
    const target = this.resolve(node, path);
    const at = { source: this.source, path };
    this.budget.spend(at, 1, String(path.at(-1)).length);
    if (target === undefined) return null;
    if (isMap(target)) return this.mapping(target, path);
    if (!isScalar(target)) return this.list(target, path);
    const value = this.scalar(target, path);
    if (typeof value === 'string') this.budget.spend(at, path[2] === 'ports' ? furtherPorts(value) : 0, value.length);
    return value;
  }

  private resolve(node: unknown, path: Path): Node | undefined {
    if (!isAlias(node)) return node === null ? undefined : (node as Node);
    const target = this.yaml.targets.get(node);
    if (target === undefined)
      this.source.report(path, `there is no anchor for the alias *${node.source}; put it in quotes if it is text`);
    return target;
  }

  private tagOf(node: unknown): string | undefined {
    return (isAlias(node) ? this.yaml.targets.get(node) : (node as Node | null))?.tag;
  }

  private list(node: Node, path: Path): YamlValue[] {
    const items = isSeq(node) ? node.items.filter((item) => this.tagOf(item) !== RESET) : [];
    return items.map((item, index) => {
      const at = [...path, index];
      this.setLine(at, item);
      return this.value(item, at);
    });
  }

  /**
   * A mapping's own keys take precedence over merged ones, and earlier merged mappings over later ones (YAML merge key
   * language). Leaves out extension keys (x-) of the file, and of each service, network and so on, so that variables in
   * them need no value.
   */
  private mapping(node: YAMLMap, path: Path): Record<string, YamlValue> {
    const isExtensible = path.length === 0 || path.length === 2;
    const wanted = [...this.pairs(node, path)].filter(([key]) => !isExtensible || !key.startsWith('x-'));
    const entries = wanted.flatMap(([key, pair]): [string, YamlValue][] => {
      const at = [...path, key];
      const tag = this.tagOf(pair.value);
      if (tag === RESET || tag === OVERRIDE) this.removed.push(at);
      this.setLine(at, pair.key);
      return tag === RESET ? [] : [[key, this.value(pair.value, at)]];
    });
    return Object.fromEntries(entries);
  }

  private pairs(node: YAMLMap, path: Path): Map<string, Pair> {
    const own = new Map<string, Pair>();
    const merged = new Map<string, Pair>();
    for (const pair of node.items) {
      const key = isScalar(pair.key) ? keyText(pair.key) : '';
      if (key !== '<<') own.set(key, pair);
      else
        for (const [name, other] of this.mergedPairs(pair.value, path)) if (!merged.has(name)) merged.set(name, other);
    }
    return new Map([...merged, ...own]);
  }

  private mergedPairs(node: unknown, path: Path): Map<string, Pair> {
    const target = this.resolve(node, path);
    if (isMap(target)) return this.pairs(target, path);
    if (isSeq(target)) {
      const result = new Map<string, Pair>();
      for (const item of target.items) {
        for (const [name, pair] of this.mergedPairs(item, path)) if (!result.has(name)) result.set(name, pair);
      }
      return result;
    }
    this.source.report([...path, '<<'], 'a merge key needs a mapping or a list of mappings');
    return new Map();
  }

  /**
   * Returns the value of a scalar. A number is parsed as docker does, and its spelling is stored in `source`. In a
   * text, variables are replaced; where swarm expands templates, all braces but those of the file's own templates are
   * escaped.
   */
  private scalar({ value, source = '', type, tag }: Scalar, path: Path): YamlValue {
    // The parser takes every scalar after `!override` for text, so null has to be recognized here.
    if (tag === OVERRIDE && type === 'PLAIN' && /^(?:|~|null)$/i.test(source)) return null;
    const number = type === 'PLAIN' ? readNumber(source) : undefined;
    const plain = number ?? (typeof value === 'boolean' || typeof value === 'number' ? value : undefined);
    if (plain !== undefined && String(plain) !== source) this.source.setTyped(path, { value: plain, text: source });
    if (number !== undefined) return number;
    if (typeof value === 'string') {
      const { variables } = this.source.scopeAt(path);
      const { text, errors, warnings, names } = interpolate(value, variables);
      if (errors.length > 0) this.source.reportUnusable(path, errors);
      for (const warning of warnings) this.source.warn(path, warning);
      if (names.length > 0) this.source.use(path, names, value);
      if (text !== value) this.source.setWritten(path, value);
      if (errors.length > 0) return value;
      if (!isExpanded(path)) return text;
      // Templates such as `{{.Task.Slot}}` that stand in the file itself, and not in the value of a variable.
      const spelledOut = swarmActions(value).map((action) => interpolate(action, variables).text);
      return asTemplate(text, spelledOut);
    }
    return typeof value === 'boolean' || typeof value === 'number' ? value : null;
  }

  private setLine(path: Path, node: unknown): void {
    const offset = (node as Node | null)?.range?.[0];
    if (offset !== undefined) this.source.setLine(path, this.yaml.lineOf(offset));
  }
}

/** The keys of services and volumes whose values swarm expands as templates. Source: swarmkit, template/expand.go. */
const EXPANDED: ReadonlyMap<unknown, readonly unknown[]> = new Map([
  ['services', ['environment', 'hostname', 'volumes', 'tmpfs']],
  ['volumes', ['name', 'external', 'driver_opts', 'labels']],
]);

function isExpanded([section, , key]: Path): boolean {
  return EXPANDED.get(section)?.includes(key) ?? false;
}

/** Returns the number of ports in a range, minus one: 9 for `8000-8009:80`. They count against the size limit. */
function furtherPorts(text: string): number {
  const [, first = 0, last = 0] = /\b(\d{1,5})-(\d{1,5})\b/.exec(text) ?? [];
  return Math.max(0, Number(last) - Number(first));
}

/** Returns a key as written in the file: `1.10` stays `1.10`. */
function keyText({ value, source, type }: Scalar): string {
  return type === 'PLAIN' && typeof value === 'number' ? (source ?? '') : String(value);
}

const INTEGER = /^([-+]?)(?:(0x[\da-f]+)|(0b[01]+)|0o?([0-7]+)|(\d+))$/i;
const FLOAT = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?$/i;

/**
 * Parses an unquoted YAML value as a number in the same way as docker. Returns undefined if docker doesn't read it as a
 * number. 0440 is octal, as in YAML 1.1 and as file modes are written. Underscores are ignored (1_000), but in a number
 * that starts with a dot, only those between two digits. The result may end up in an environment variable, so it is
 * text if JavaScript can't represent a large integer exactly, or formats the number in another way than Go.
 */
function readNumber(written: string): number | string | undefined {
  if (!/^[-+.\d]/.test(written)) return undefined;
  const text = written.replaceAll(written.startsWith('.') ? /(?<=\d)_(?=\d)/g : '_', '');
  const [, sign = '', hex, binary, octal, decimal] = INTEGER.exec(text) ?? [];
  const digits = hex ?? binary ?? (octal === undefined ? decimal : `0o${octal}`);
  if (digits !== undefined) {
    const value = Number(digits) * (sign === '-' ? -1 : 1);
    return Number.isSafeInteger(value) ? value : text;
  }
  if (!FLOAT.test(text)) return undefined;
  const value = Number(text);
  if (!Number.isFinite(value)) return written;
  return floatText(value) === String(value) ? value : floatText(value);
}

/** Formats a float like Go's fmt (strconv, format g): with a two-digit exponent below 1e-4 and from 1e6. */
function floatText(value: number): string {
  const [mantissa = '', exponent = ''] = value.toExponential().split('e');
  const power = Number(exponent);
  if (power >= -4 && power < 6) return String(value);
  return `${mantissa}e${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`;
}
