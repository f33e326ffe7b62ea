/** Parses YAML within the limits of `input-limits.ts`, in linear time. */
import {
  type Alias,
  Composer,
  CST,
  type Document,
  isAlias,
  isCollection,
  isNode,
  isPair,
  isScalar,
  Lexer,
  LineCounter,
  type Node,
  Parser,
  type SchemaOptions,
  YAMLParseError,
} from 'yaml';
import { expansionProblem, MAX_LEVELS, MAX_TEXT_BYTES, MAX_TOKENS, TOO_DEEP, tooLarge } from './input-limits';

/** A text that can't be converted to values. The message quotes no value, as it may be secret. */
export class YamlError extends Error {
  /** @param path keys and indices of the value, if known */
  constructor(
    message: string,
    readonly line: number,
    readonly path: readonly (string | number)[] = [],
  ) {
    super(message);
  }
}

export interface ParsedYaml {
  /** Without empty documents, such as after a `---` at the end. */
  documents: Document[];
  /** The node that each alias refers to. Aliases without an anchor are missing. */
  targets: ReadonlyMap<Alias, Node>;
  /** The cause of the errors, if it is a common mistake that the parser's own messages don't name. */
  slip?: YamlError;
  /** Returns the line, counted from 1, of an offset in the ranges of nodes and errors. */
  lineOf: (offset: number) => number;
}

/**
 * Parses all documents of a text. Errors of syntax are in their `errors`.
 * @throws YamlError if the text is beyond a limit, or an alias refers to a value that contains it
 */
export function parseYaml(text: string, options: Pick<SchemaOptions, 'merge' | 'customTags'>): ParsedYaml {
  if (Buffer.byteLength(text) > MAX_TEXT_BYTES) throw new YamlError(tooLarge(MAX_TEXT_BYTES), 1);
  const lineCounter = new LineCounter();
  const lineOf = (offset: number): number => lineCounter.linePos(offset).line;
  // A carriage return alone ends a line too (YAML 1.2, 5.4), which the library overlooks.
  const normal = text.replaceAll(/\r(?!\n)/g, '\n');
  const tokens = tokensOf(normal, lineCounter);
  // The library's check for repeated keys and its lookup of aliases take quadratic time. So `Survey` does both.
  const all = [...new Composer({ ...options, uniqueKeys: false }).compose(tokens)];
  const documents = all.filter(({ contents, errors }) => errors.length > 0 || !isEmpty(contents));
  const targets = new Map<Alias, Node>();
  for (const document of documents) new Survey(document, targets, lineOf).visit(document.contents);
  return { documents, targets, slip: slipIn(normal, documents[0]?.errors ?? [], lineOf), lineOf };
}

/** Explains syntax errors that come from a Markdown fence, a tab or a no-break space. */
function slipIn(text: string, errors: Document['errors'], lineOf: ParsedYaml['lineOf']): YamlError | undefined {
  const [first] = errors;
  if (!first) return undefined;
  const slip = (offset: number, cause: string): YamlError => new YamlError(`not valid YAML: ${cause}`, lineOf(offset));
  const fence = text.search(/^```/m);
  if (fence !== -1) return slip(fence, 'remove the lines with ```, which belong to Markdown');
  const tab = errors.find(({ code }) => code === 'TAB_AS_INDENT');
  if (tab) return slip(tab.pos[0], 'indent with spaces instead of tabs');
  const space = text.indexOf(':\u00a0', first.pos[0]);
  if (space === -1 || space > first.pos[1]) return undefined;
  return slip(space, 'a no-break space follows the colon, perhaps copied from a web page; use an ordinary space');
}

function isEmpty(contents: unknown): boolean {
  return contents === null || (isScalar(contents) && contents.value === null);
}

/** A `---` or `...` counts as this many tokens, as a document costs the parser that much time. */
const TOKENS_OF_DOCUMENT = 100;

/** Splits a text into tokens, which is quick, so that a text with too many is refused before it is parsed. */
function lexemesOf(text: string): string[] {
  const lexemes: string[] = [];
  let [count, line] = [0, 1];
  for (const lexeme of new Lexer().lex(text)) {
    lexemes.push(lexeme);
    // Spaces don't count. Nor does the text of a scalar, which has no type: the lexer emits a token before it that
    // counts.
    const type = CST.tokenType(lexeme);
    if (type === 'doc-start' || type === 'doc-end') count += TOKENS_OF_DOCUMENT;
    else if (type !== null && type !== 'space') count += 1;
    if (count > MAX_TOKENS) throw new YamlError(`more than the limit of ${MAX_TOKENS} YAML tokens`, line);
    if (lexeme.includes('\n')) line += lexeme.split('\n').length - 1;
  }
  return lexemes;
}

/** Runs the parser, and stops it at the limit of depth, as the next step recurses for each level. */
function* tokensOf(text: string, lineCounter: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lineCounter.addNewLine);
  lineCounter.addNewLine(0);
  for (const lexeme of lexemesOf(text)) {
    yield* parser.next(lexeme);
    // The stack also has the document and the current scalar.
    if (parser.stack.length > MAX_LEVELS + 2) throw new YamlError(TOO_DEEP, lineCounter.lineStarts.length);
  }
  yield* parser.end();
}

interface Size {
  values: number;
  characters: number;
  levels: number;
}

/** Visits each node once. Resolves aliases, finds repeated keys, and adds up what the aliases expand to. */
class Survey {
  private readonly anchors = new Map<string, Node>();
  /** The expanded size of each node with an anchor, once the node has been visited to its end. */
  private readonly sizes = new Map<Node, Size>();
  private readonly total = { values: 0, characters: 0 };
  private readonly path: (string | number)[] = [];

  constructor(
    private readonly document: Document,
    private readonly targets: Map<Alias, Node>,
    private readonly lineOf: ParsedYaml['lineOf'],
  ) {}

  /** Returns how many levels of mappings and lists a node has. */
  visit(node: unknown): number {
    if (!isNode(node)) return 0;
    if (isAlias(node)) return this.visitAlias(node);
    const { values, characters } = this.total;
    if (node.anchor !== undefined) this.anchors.set(node.anchor, node);
    this.add(node, { values: 1, characters: isScalar(node) ? (node.source?.length ?? 0) : 0, levels: 0 });
    const levels = isCollection(node) ? 1 + this.visitItems(node.items) : 0;
    if (node.anchor !== undefined) {
      const { total } = this;
      this.sizes.set(node, { values: total.values - values, characters: total.characters - characters, levels });
    }
    return levels;
  }

  private visitAlias(alias: Alias): number {
    const target = this.anchors.get(alias.source);
    if (!target) return 0;
    const size = this.sizes.get(target);
    if (!size) throw new YamlError('an alias refers to a value that contains it', this.line(alias), [...this.path]);
    this.targets.set(alias, target);
    this.add(alias, size);
    return size.levels;
  }

  private visitItems(items: readonly unknown[]): number {
    const keys = new Set<string>();
    let levels = 0;
    for (const [index, item] of items.entries()) {
      this.path.push(isPair(item) ? this.visitKey(item.key, keys) : index);
      levels = Math.max(levels, this.visit(isPair(item) ? item.value : item));
      this.path.pop();
    }
    return levels;
  }

  /**
   * Returns the text of a key, and records an error if it is repeated.
   * @param keys the earlier keys of the mapping; this key is added
   */
  private visitKey(node: unknown, keys: Set<string>): string {
    // A key is visited, as it may have an anchor or be an alias. It is no value, so this offsets the count of its
    // visit.
    if (isScalar(node)) this.total.values -= 1;
    this.visit(node);
    const key = isAlias(node) ? this.targets.get(node) : node;
    // With the option `merge`, the merge key is a symbol, and may be repeated.
    if (!isScalar(key) || typeof key.value === 'symbol') return '<<';
    const text = key.source ?? '';
    const [start = 0, end = start] = (node as Node).range ?? [];
    if (keys.has(text))
      this.document.errors.push(new YAMLParseError([start, end], 'DUPLICATE_KEY', 'Map keys must be unique'));
    keys.add(text);
    return text;
  }

  private add(node: Node, { values, characters, levels }: Size): void {
    if (this.path.length + levels > MAX_LEVELS) throw new YamlError(TOO_DEEP, this.line(node));
    this.total.values += values;
    this.total.characters += characters;
    const problem = expansionProblem(this.total);
    if (problem) throw new YamlError(`aliases expand to ${problem}`, this.line(node));
  }

  private line(node: Node): number {
    return this.lineOf(node.range?.[0] ?? 0);
  }
}
