/** Size limits of configs and secrets. */
import { readBytes, type ReadBytes } from '../../read-text';
import type { StackModel } from '../model';
import { contentBytes } from './content';

/** Sizes must be below these limits, in bytes (swarmkit, api/validation). */
const LIMITS = { config: 1000 * 1024, secret: 500 * 1024 };

/** Returns the problem of a content with this size in bytes, or undefined. */
export function sizeProblem(kind: 'config' | 'secret', bytes: number): string | undefined {
  if (bytes === 0) return 'is empty, but swarm needs at least one byte';
  return bytes < LIMITS[kind] ? undefined : `has ${bytes} bytes, but swarm only accepts less than ${LIMITS[kind]}`;
}

/** Reads the file of a config or secret, and names swarm's limit if it is too large to be read. */
export function readContent(kind: 'config' | 'secret', file: string): ReadBytes {
  const read = readBytes(file);
  if (!('failure' in read) || read.kind !== 'too large') return read;
  return { failure: `is too large, as swarm only accepts less than ${LIMITS[kind]} bytes` };
}

export interface ContentProblem {
  kind: 'config' | 'secret';
  key: string;
  /** True if the content is in the compose file itself. */
  isInline: boolean;
  problem: string;
}

/**
 * Lists the configs and secrets that swarm would refuse because of their size.
 * @param contents by the keys in the compose file, unless they are in it; values other than text are still unknown
 */
export function contentsWithProblems(
  model: Pick<StackModel, 'configs' | 'secrets'>,
  contents: Readonly<Record<'configs' | 'secrets', Readonly<Record<string, unknown>>>>,
): ContentProblem[] {
  return (['config', 'secret'] as const).flatMap((kind) =>
    Object.entries(model[`${kind}s`]).flatMap(([key, { external, content }]): ContentProblem[] => {
      const data = content ?? contents[`${kind}s`][key];
      if (external || typeof data !== 'string') return [];
      const problem = sizeProblem(kind, contentBytes(data).length);
      return problem === undefined ? [] : [{ kind, key, isInline: content !== undefined, problem }];
    }),
  );
}
