/** Replaces the variables in the values of compose files, such as `${TAG:-latest}`. */
import { expansionProblem, MAX_LEVELS, TOO_DEEP } from '../../input-limits';
import { ownValue } from '../../records';
import { suggest } from '../../text/suggest';

/** A problem in a text with variables. Completes a sentence that starts with the path of the value. */
type InterpolationError = string;

/** A text after its variables were replaced. `text` is incomplete if there are errors. */
export interface Interpolated {
  text: string;
  errors: InterpolationError[];
  /** Differences from docker stack deploy, in the same form as errors. */
  warnings: string[];
  /** Names of all variables in the text, including those without a value. */
  names: string[];
}

/**
 * Replaces variables as in the Compose specification: `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME-default}`,
 * `${NAME:?message}`, `${NAME?message}`, `${NAME:+other}`, `${NAME+other}`, nested ones, and `$$` for a dollar sign.
 * With a colon, an empty value counts as missing. Unlike the specification, a missing variable without a default is an
 * error, not an empty text.
 * Source: https://github.com/compose-spec/compose-spec/blob/main/12-interpolation.md
 */
export function interpolate(template: string, variables: Readonly<Record<string, string>>): Interpolated {
  return replace(template, variables, false);
}

/**
 * @param isDefault true for the text after `:-`. Docker stack deploy doesn't replace variables there, so a dollar sign
 * that starts no variable is accepted, for example in a password hash
 */
function replace(template: string, variables: Readonly<Record<string, string>>, isDefault: boolean): Interpolated {
  const errors: InterpolationError[] = [];
  const warnings: string[] = [];
  const names: string[] = [];
  const pieces: string[] = [];
  let [position, characters] = [0, 0];
  while (position < template.length) {
    const dollar = template.indexOf('$', position);
    if (dollar === -1) break;
    pieces.push(template.slice(position, dollar));
    const token = readReference(template, dollar);
    if (isDefault && isLiteralInDefault(token, variables)) {
      const near = 'reference' in token ? suggest(token.reference.name, Object.keys(variables)) : undefined;
      if (near !== undefined)
        warnings.push(`a default contains $ followed by an unknown variable; did you mean $${near}?`);
      pieces.push('$');
      position = dollar + 1;
      continue;
    }
    if ('error' in token) return { text: template, errors: [token.error], warnings, names };
    if (isDefault && template.startsWith('$$', dollar)) warnings.push(DOUBLED_DOLLAR_WARNING);
    pieces.push(
      'literal' in token ? token.literal : substitute(token.reference, variables, { errors, warnings, names }),
    );
    characters += pieces.at(-1)?.length ?? 0;
    const excess = expansionProblem({ values: 0, characters });
    if (excess) return { text: template, errors: [`variables expand to ${excess}`], warnings, names };
    position = token.end;
  }
  pieces.push(template.slice(position));
  return { text: pieces.join(''), errors, warnings, names };
}

const DOUBLED_DOLLAR_WARNING =
  'in a default, $$ means one dollar sign here, but two for docker stack deploy; write a single $';

/**
 * True if a dollar sign inside a default is taken as text: if it begins an invalid reference, or a `$name` without
 * braces for which there is no variable, as in the password hash `$apr1$…`.
 */
function isLiteralInDefault(token: DollarToken, variables: Readonly<Record<string, string>>): boolean {
  if ('error' in token) return true;
  return 'reference' in token && !token.braced && ownValue(variables, token.reference.name) === undefined;
}

interface Reference {
  name: string;
  operator: '' | ':-' | '-' | ':?' | '?' | ':+' | '+';
  operand: string;
}

/** What a dollar sign begins: literal text, a reference to a variable, or an error. `end` is the position after it. */
type DollarToken =
  | { literal: string; end: number }
  | { reference: Reference; braced: boolean; end: number }
  | { error: InterpolationError };

const NAME = /[_a-z][_a-z0-9]*/iy;

function readReference(template: string, dollar: number): DollarToken {
  if (template[dollar + 1] === '$') return { literal: '$', end: dollar + 2 };
  const braced = template[dollar + 1] === '{';
  NAME.lastIndex = dollar + (braced ? 2 : 1);
  const name = NAME.exec(template)?.[0];
  // As in docker compose, a dollar sign that begins no variable is text: `$(date)`, `5$`.
  if (name === undefined && !braced) return { literal: '$', end: dollar + 1 };
  if (name === undefined)
    return { error: `${excerpt(template, dollar)} is not a variable; write $$ for a dollar sign` };
  const afterName = dollar + (braced ? 2 : 1) + name.length;
  if (!braced) return { reference: { name, operator: '', operand: '' }, braced, end: afterName };
  const close = closingBrace(template, afterName);
  if (close === undefined) return { error: `variables are ${TOO_DEEP}` };
  if (close === -1) return { error: `${excerpt(template, dollar)} has no closing brace` };
  const validOperator = /^(|:-|-|:\?|\?|:\+|\+)$/;
  const rest = template.slice(afterName, close);
  const operator = /^:?[-?+]/.exec(rest)?.[0] ?? rest;
  if (!validOperator.test(operator)) {
    return {
      error: `${template.slice(dollar, close + 1)} is not valid: only :-, -, :?, ?, :+ or + can follow the name`,
    };
  }
  const reference = { name, operator: operator as Reference['operator'], operand: rest.slice(operator.length) };
  return { reference, braced, end: close + 1 };
}

/**
 * Returns the position of the brace that closes a reference, after any nested references; -1 if it is missing, and
 * undefined if they are nested too deeply.
 */
function closingBrace(template: string, from: number): number | undefined {
  let depth = 1;
  for (let position = from; position < template.length; position += 1) {
    if (template.startsWith('$$', position)) position += 1;
    else if (template.startsWith('${', position)) {
      depth += 1;
      if (depth > MAX_LEVELS) return undefined;
      position += 1;
    } else if (template[position] === '}') {
      depth -= 1;
      if (depth === 0) return position;
    }
  }
  return -1;
}

function substitute(
  reference: Reference,
  variables: Readonly<Record<string, string>>,
  { errors, warnings, names }: Omit<Interpolated, 'text'>,
): string {
  const { name, operator, operand } = reference;
  names.push(name);
  const given = ownValue(variables, name);
  const value = operator.startsWith(':') && given === '' ? undefined : given;
  const inner = (): string => {
    const nested = replace(operand, variables, operator.endsWith('-'));
    // One by one: a text may have more variables than a call can have arguments.
    for (const error of nested.errors) errors.push(error);
    for (const warning of nested.warnings) warnings.push(warning);
    for (const other of nested.names) names.push(other);
    return nested.text;
  };
  switch (operator) {
    case ':-':
    case '-':
      return value ?? inner();
    case ':+':
    case '+':
      return value === undefined ? '' : inner();
    case ':?':
    case '?':
      if (value === undefined) errors.push(`variable ${name} is required: ${inner() || 'it has no value'}`);
      return value ?? '';
    case '':
      if (value === undefined) errors.push(`variable ${name} has no value; set it, or write \${${name}:-default}`);
      return value ?? '';
  }
}

/**
 * Returns the name of the variable if a problem's message says that it has no value. Such messages come from this file,
 * and from read/environment.ts for a key without a value.
 */
export function unsetVariableIn(message: string): string | undefined {
  return /^(?:variable )?(\w+) (?:has no value;|is required:)/.exec(message)?.[1];
}

function excerpt(template: string, from: number): string {
  return JSON.stringify(template.slice(from, from + 20));
}
