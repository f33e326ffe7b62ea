/** Finds the command lines in the texts that source code can print with the npm package. */
import { parseSync } from '@swc/core';
import { isRecord } from '../../../core/records';

type Node = Record<string, unknown> & { type?: string };

/** Stands for a value that is only known at run time. */
const UNKNOWN = 'x';
/** Limits the combinations of a text with many conditions. */
const MAX_VARIANTS = 32;

interface Scope {
  /** Constants and functions of the file, and exported functions of all files, by name. */
  names: ReadonlyMap<string, Node>;
  parameters: ReadonlyMap<string, string[]>;
  depth: number;
}

/** Lists the texts of all templates and calls that name the command, with every branch of their conditions. */
export function textsIn(sources: readonly [string, string][]): { file: string; text: string }[] {
  const files = sources
    .filter(([, code]) => /ommandLine|PACKAGE|pulumi-swarm |\w(Command|Line)\(/.test(code))
    .map(([file, code]) => ({ file, nodes: nodesIn(parseSync(code, { syntax: 'typescript' })) }));
  const shared = files.flatMap(({ nodes }) => declaredIn(nodes)).filter(([name]) => /(Command|Line)$/.test(name));
  return files.flatMap(({ file, nodes }) => {
    const scope = { names: new Map([...shared, ...declaredIn(nodes)]), parameters: new Map(), depth: 0 };
    const all = nodes.filter(({ type = '' }) =>
      /^(TemplateLiteral|StringLiteral|CallExpression|BinaryExpression)$/.test(type),
    );
    // A part of a text is only complete with what surrounds it.
    const parts = new Set(
      all.flatMap(({ type, expressions, left, right }) =>
        type === 'CallExpression' ? [] : [expressions, left, right].flat(),
      ),
    );
    const texts = all.filter((node) => !parts.has(node)).flatMap((node) => variants(node, scope));
    return [...new Set(texts)].filter((text) => text.includes('pulumi-swarm ')).map((text) => ({ file, text }));
  });
}

/**
 * Lists the command lines in a text or a page. One ends at punctuation, and placeholders count as one word.
 * @returns `isName`: true within backticks, where prose may name a subcommand without its arguments
 */
export function commandLinesIn(text: string): { words: string[]; isName: boolean }[] {
  const found = text.matchAll(
    /(`(?:npx )?|npx |^\s*(?:\$ )?)pulumi-swarm ((?:'[^'\n]*'|"[^"\n]*"|<[\w -]+>|[^\n`;|)#<>])+)/gm,
  );
  return [...found].map(([, before = '', line = '']) => {
    const words =
      line
        .replaceAll(/<[\w -]+>/g, UNKNOWN)
        .replace(/([,.:]( .*)?| &&.*| \(.*)$/, '')
        .match(/('[^']*'|"[^"]*"|\S)+/g) ?? [];
    return {
      words: words.filter((word) => word !== '…').map((word) => word.replaceAll(/['"]/g, '')),
      isName: before.startsWith('`'),
    };
  });
}

function nodesIn(value: unknown, found: Node[] = []): Node[] {
  if (isRecord(value) && 'type' in value) found.push(value);
  if (typeof value === 'object' && value !== null) for (const child of Object.values(value)) nodesIn(child, found);
  return found;
}

function declaredIn(nodes: readonly Node[]): [string, Node][] {
  return nodes.flatMap((node): [string, Node][] => {
    if (node.type === 'FunctionDeclaration') return [[nameOf(node.identifier), node]];
    return node.type === 'VariableDeclarator' && isRecord(node.init) ? [[nameOf(node.id), node.init]] : [];
  });
}

function nameOf(node: unknown): string {
  return isRecord(node) && node.type === 'Identifier' ? String(node.value) : '';
}

function joined(parts: readonly string[][], separator = ''): string[] {
  return parts.reduce((texts, part) =>
    texts.flatMap((text) => part.map((one) => [text, one].filter(Boolean).join(separator))).slice(0, MAX_VARIANTS),
  );
}

function variants(value: unknown, scope: Scope): string[] {
  const node = value as Node;
  const of = (child: unknown): string[] => variants(child, { ...scope, depth: scope.depth + 1 });
  if (!isRecord(value) || scope.depth > 20) return [UNKNOWN];
  if (node.type === 'StringLiteral') return [String(node.value)];
  // Only numbers have to be converted.
  if (node.type === 'CallExpression' && nameOf(node.callee) === 'String') return ['1'];
  if (node.type === 'BinaryExpression' && node.operator === '+') return joined([of(node.left), of(node.right)]);
  if (node.type === 'ConditionalExpression') {
    const isPackaged = nameOf((node.test as Node).callee) === 'isPackaged';
    return [...of(node.consequent), ...(isPackaged ? [] : of(node.alternate))];
  }
  if (node.type === 'TemplateLiteral') {
    const expressions = node.expressions as unknown[];
    const parts = (node.quasis as { cooked: string }[]).flatMap(({ cooked }, at) => [
      [cooked],
      at < expressions.length ? of(expressions[at]) : [''],
    ]);
    return joined(parts);
  }
  if (node.type === 'CallExpression') return results(node, scope, of);
  const name = nameOf(node);
  if (name === 'PACKAGE') return ['pulumi-swarm'];
  if (name === 'undefined') return [''];
  return scope.parameters.get(name) ?? (name === '' ? [UNKNOWN] : of(scope.names.get(name)));
}

function results(call: Node, scope: Scope, of: (child: unknown) => string[]): string[] {
  const name = nameOf(call.callee);
  const given = (): string[][] => (call.arguments as Node[]).map(({ expression }) => of(expression));
  if (['commandLine', 'subcommandLine'].includes(name)) return joined([['npx pulumi-swarm'], ...given()], ' ');
  const called = scope.names.get(name);
  if (called?.type !== 'FunctionDeclaration' || !/(Command|Line|Flag)$/.test(name)) return [UNKNOWN];
  const values = given();
  const parameters = new Map((called.params as Node[]).map(({ pat }, at) => [nameOf(pat), values[at] ?? [UNKNOWN]]));
  const body = nodesIn(called.body);
  const inner = { names: new Map([...scope.names, ...declaredIn(body)]), parameters, depth: scope.depth + 1 };
  return body.filter(({ type }) => type === 'ReturnStatement').flatMap(({ argument }) => variants(argument, inner));
}
