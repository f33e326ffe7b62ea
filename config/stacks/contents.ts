/** Checks the contents of a stack's configs and secrets before anything is deployed. */
import { besideCompose } from '../../core/compose/files';
import { neededContents } from '../../core/compose/objects';
import { contentsWithProblems, readContent, sizeProblem } from '../../core/compose/objects/sizes';
import type { ComposeFile } from '../../core/compose/parse';
import type { ComposeProblem } from '../../core/compose/yaml/source';
import type { Problem } from '../../core/problem';
import type { ParsedStack } from './checks';
import { type StackInFile, withSecretFileFix } from './missing-files';

/**
 * Reports files of configs and secrets that can't be read, and contents that are empty or too long for swarm. A content
 * comes from a file, from `content` in the compose file, or from `secrets` in the environment file.
 * @param secrets contents from the environment file, by name
 * @param inFile names the stack for the fix of a missing secret file; undefined if a program passes the settings
 * @returns in `composeProblems` the problems of `content`, which have a line in the compose file
 */
export function contentProblems(
  { name: stack, model, root }: ParsedStack,
  compose: ComposeFile,
  secrets: Readonly<Record<string, string>>,
  inFile?: StackInFile,
): { problems: Problem[]; composeProblems: ComposeProblem[] } {
  const ofFiles = (['config', 'secret'] as const).flatMap((kind) =>
    Object.entries(model[`${kind}s`]).flatMap(([key, { file }]) => {
      if (file === undefined || root.source.dependsOnUnknown([`${kind}s`, key, 'file'])) return [];
      const read = readContent(kind, besideCompose(compose, file));
      const problem = 'bytes' in read ? sizeProblem(kind, read.bytes.length) : read.failure;
      if (problem === undefined) return [];
      const cause = `${compose.file}: ${kind}s.${key}: ${file}: ${problem}`;
      const isMissingSecret = kind === 'secret' && 'failure' in read && read.kind === 'missing';
      const message = isMissingSecret && inFile ? withSecretFileFix(cause, key, inFile) : cause;
      return [{ path: `stacks.${stack}.compose`, message }];
    }),
  );
  const ofTexts = contentsWithProblems(model, { configs: {}, secrets });
  return {
    problems: [
      ...ofFiles,
      ...ofTexts.flatMap(({ kind, key, isInline, problem }) =>
        isInline ? [] : [{ path: `stacks.${stack}.${kind}s.${key}`, message: problem }],
      ),
    ],
    composeProblems: ofTexts.flatMap(({ kind, key, isInline, problem }) =>
      isInline ? [root.at(`${kind}s`).at(key).at('content').problem(problem)] : [],
    ),
  };
}

/** Lists the paths in the environment file of the secrets that a stack needs, but has no file or content for. */
export function missingSecrets({ name, model }: ParsedStack, given: object): string[][] {
  return neededContents(model)
    .filter(({ kind, key, file }) => kind === 'secret' && file === undefined && !Object.hasOwn(given, key))
    .map(({ key }) => ['stacks', name, 'secrets', key]);
}
