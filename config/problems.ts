/** Turns the issues that zod finds in the settings into problems in plain words, each with the path of its key. */
import { RunError } from '@pulumi/pulumi';
import * as z from 'zod';
import { isDeferred } from '../components/deferred';
import type { Problem } from '../core/problem';
import { isRecord } from '../core/records';
import { suggest } from '../core/text/suggest';
import { pathText } from './file/locations';
import { NOT_DEFERRED } from './schema/values';

/** The environment is invalid. Pulumi prints the message without a stack trace. */
export class EnvironmentError extends RunError {
  constructor(readonly problems: readonly string[]) {
    super(problems.join('\n'));
    this.name = 'EnvironmentError';
  }
}

/**
 * Checks a value against a schema and returns one problem per key.
 * Messages never quote values, which may be secret, except where one of a fixed set of words is expected.
 */
export function schemaProblems(schema: z.ZodType, value: unknown): Problem[] {
  const result = schema.safeParse(value, { error: describeIssue, reportInput: true });
  if (result.success) return [];
  return result.error.issues
    .flatMap((issue) => issuesWithin(issue, schema, value))
    .flatMap((issue): Problem[] => {
      if (issue.code !== 'unrecognized_keys')
        return [{ path: pathText(issue.path), message: messageOf(issue), ...codeOf(issue) }];
      const known = knownKeys(schema, value, issue.path);
      return issue.keys.map((key) => ({
        path: pathText([...issue.path, key]),
        message: `unknown key ${suggestion(key, known)}`.trim(),
        code: 'unknown-key',
      }));
    });
}

/** Returns the code for a missing value or a wrong type. For a union, the issue of its first option decides. */
function codeOf(issue: z.core.$ZodIssue): Pick<Problem, 'code'> {
  const [firstIssue = issue] = issue.code === 'invalid_union' ? (issue.errors[0] ?? []) : [];
  if (firstIssue.code !== 'invalid_type') return {};
  return { code: issue.input === undefined ? 'missing' : 'wrong-type' };
}

/**
 * For a mapping at a setting that also has a short form, such as a site, returns the issues inside the mapping instead
 * of the one issue of the union. The mapping is the last option of such a union. Any other issue stays as it is.
 */
function issuesWithin(issue: z.core.$ZodIssue, schema: z.ZodType, value: unknown): z.core.$ZodIssue[] {
  if (issue.code !== 'invalid_union' || knownKeys(schema, value, issue.path).length === 0) return [issue];
  return (issue.errors.at(-1) ?? [issue]).map((inner) => ({ ...inner, path: [...issue.path, ...inner.path] }));
}

/** Returns the message of an issue. For a setting that takes a text or an output, it is the message about the text. */
function messageOf(issue: z.core.$ZodIssue): string {
  if (issue.code !== 'invalid_union') return issue.message;
  const [asText, asDeferred] = issue.errors;
  const takesOutputs = asDeferred?.[0]?.message === NOT_DEFERRED;
  if (!takesOutputs) return issue.message;
  return asText?.[0]?.message ?? issue.message;
}

/** Describes an issue for which the schema has no message of its own. */
function describeIssue(issue: z.core.$ZodRawIssue): string | undefined {
  switch (issue.code) {
    case 'invalid_type':
      if (issue.input === undefined) return 'missing';
      return `must be ${TYPES[issue.expected] ?? issue.expected}, not ${typeName(issue.input)}${quoteHint(issue)}`;
    case 'invalid_value':
      return oneOf(issue.values.map(String), issue.input);
    case 'invalid_union':
      return kindProblem(issue);
    case 'invalid_key':
      return issue.issues[0]?.message;
    case 'too_small':
      return issue.origin === 'string' || issue.origin === 'array'
        ? 'must not be empty'
        : `must be at least ${issue.minimum}`;
    case 'too_big':
      return `must be at most ${issue.maximum}`;
    default:
      return undefined;
  }
}

const TYPES: Record<string, string> = {
  string: 'text',
  int: 'a whole number',
  number: 'a number',
  boolean: 'true or false',
  object: 'a mapping',
  record: 'a mapping',
  array: 'a list',
};

function typeName(value: unknown): string {
  if (value === null) return 'empty';
  if (isDeferred(value)) return 'an output or a promise, as it has to be known before anything is created';
  if (typeof value === 'boolean') return String(value);
  return TYPES[Array.isArray(value) ? 'array' : typeof value] ?? typeof value;
}

function quoteHint(issue: z.core.$ZodRawIssue<z.core.$ZodIssueInvalidType>): string {
  return issue.expected === 'string' && ['number', 'boolean'].includes(typeof issue.input) ? '; put it in quotes' : '';
}

function kindProblem(issue: z.core.$ZodRawIssue<z.core.$ZodIssueInvalidUnion>): string | undefined {
  const { discriminator, options } = issue as { discriminator?: string; options?: unknown[] };
  if (discriminator === undefined) return undefined;
  return oneOf((options ?? []).map(String), (issue.input as Record<string, unknown>)[discriminator]);
}

function oneOf(values: readonly string[], given: unknown): string {
  const choice = `must be ${values.join(' or ')}`;
  return typeof given === 'string' ? `${choice} ${suggestion(given, values)}`.trim() : `missing; it ${choice}`;
}

/** Suggests the closest known word for an unknown one, or lists all known words. */
function suggestion(given: string, known: readonly string[]): string {
  const nearest = suggest(given, known);
  if (nearest !== undefined) return `(did you mean "${nearest}"?)`;
  return known.length > 0 ? `(allowed: ${known.join(', ')})` : '';
}

/** Lists the keys that the schema allows at `path` of the value. */
function knownKeys(schema: z.ZodType, value: unknown, path: readonly PropertyKey[]): string[] {
  const here = unwrap(schema, value);
  const [key, ...rest] = path;
  if (key === undefined) return here instanceof z.ZodObject ? Object.keys(here.shape) : [];
  const child = childSchema(here, key);
  return child ? knownKeys(child, (value as Record<PropertyKey, unknown>)[key], rest) : [];
}

function childSchema(schema: z.ZodType, key: PropertyKey): z.ZodType | undefined {
  if (schema instanceof z.ZodObject) return schema.shape[String(key)] as z.ZodType | undefined;
  if (schema instanceof z.ZodArray) return schema.element as z.ZodType;
  if (schema instanceof z.ZodRecord) return schema.valueType as z.ZodType;
  return undefined;
}

/** Removes `optional` and `default` from a schema; of a union, returns the option that matches the value. */
function unwrap(schema: z.ZodType, value: unknown): z.ZodType {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault)
    return unwrap(schema.unwrap() as z.ZodType, value);
  if (!(schema instanceof z.ZodUnion)) return schema;
  if (!(schema instanceof z.ZodDiscriminatedUnion)) {
    const last = schema.options.at(-1);
    return isRecord(value) && !isDeferred(value) && last instanceof z.ZodObject ? last : schema;
  }
  const { discriminator } = schema.def;
  const kind = (value as Record<string, unknown>)[discriminator];
  const options = schema.options as z.ZodObject[];
  return options.find((option) => (option.shape[discriminator] as z.ZodType).safeParse(kind).success) ?? schema;
}
