/**
 * Limits for the files that users give, such as compose files; docs/stack-details.md states them. They are far above
 * real files, and low enough that a file beyond them is refused within two seconds.
 */

const MEGABYTE = 1024 * 1024;

/**
 * Maximum size of a file that is parsed: YAML, and files with variables. A compose file may contain a config of 1 MB.
 */
export const MAX_TEXT_BYTES = 2 * MEGABYTE;

/** Maximum size of any other file, and of the text that aliases and variables expand to. */
export const MAX_BYTES = 16 * MEGABYTE;

/** Maximum number of keys, values, punctuation marks, comments and line ends in YAML: about 50,000 lines. */
export const MAX_TOKENS = 200_000;

/** Maximum number of values. A few lines of nested aliases can result in billions; large real files have thousands. */
const MAX_VALUES = 100_000;

/** Maximum depth of anything that nests: mappings and lists, defaults of variables, `include` and `extends`. */
export const MAX_LEVELS = 100;

/** Maximum number of files that a stack includes. A file counts each time. */
export const MAX_INCLUDES = 1000;

/** Returns the message for a file of more than `most` bytes. */
export function tooLarge(most: number): string {
  return `larger than the limit of ${most / MEGABYTE} MB`;
}

/** Returns the message for content that is beyond the limits once it is expanded; undefined if it is within them. */
export function expansionProblem({ values, characters }: { values: number; characters: number }): string | undefined {
  if (values > MAX_VALUES) return `more than the limit of ${MAX_VALUES} values`;
  return characters > MAX_BYTES ? `more than the limit of ${MAX_BYTES / MEGABYTE} MB of text` : undefined;
}

export const TOO_DEEP = `nested deeper than the limit of ${MAX_LEVELS} levels`;
