/** Checks the contents of configs and secrets. */
import { besideCompose } from '../../core/compose/files';
import { neededContents } from '../../core/compose/objects';
import { contentsWithProblems, readContent, sizeProblem } from '../../core/compose/objects/sizes';
import type { ComposeFile } from '../../core/compose/parse';
import type { ComposeProblem } from '../../core/compose/yaml/source';
import type { Problem } from '../../core/problem';
import type { ParsedStack } from './checks';
import { type StackInFile, withSecretFileFix } from './missing-files';

/**
 * Reports files that can't be read, and contents that are empty or too long for swarm, from files, compose files and
 * the environment file.
 * @param secrets contents from the environment file, by name
 * @param inFile undefined for a program's own environment
 */
export function contentProblems(
  { name: stack, model, root }: ParsedStack,
  compose: ComposeFile,
  secrets: Readonly<Record<string, string>>,
  inFile?: StackInFile,
): { problems: Problem[]; composeProblems: ComposeProblem[] } {
  const inFiles = (['config', 'secret'] as const).flatMap((kind) =>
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
  const given = contentsWithProblems(model, { configs: {}, secrets });
  return {
    problems: [
      ...inFiles,
      ...given.flatMap(({ kind, key, isInline, problem }) =>
        isInline ? [] : [{ path: `stacks.${stack}.${kind}s.${key}`, message: problem }],
      ),
    ],
    composeProblems: given.flatMap(({ kind, key, isInline, problem }) =>
      isInline ? [root.at(`${kind}s`).at(key).at('content').problem(problem)] : [],
    ),
  };
}

/** Lists the places of the secrets whose content neither the compose file nor the environment has. */
export function missingSecrets({ name, model }: ParsedStack, given: object): string[][] {
  return neededContents(model)
    .filter(({ kind, key, file }) => kind === 'secret' && file === undefined && !Object.hasOwn(given, key))
    .map(({ key }) => ['stacks', name, 'secrets', key]);
}
