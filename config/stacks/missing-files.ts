/**
 * Adds fixes to the problem of a missing file with secrets, such as `.env`. Git ignores such files, so a second
 * checkout or a CI job lacks them.
 */
import { page } from '../../core/command-line';
import { VARIABLES_FROM } from '../../core/compose/load';
import type { ComposeProblem } from '../../core/compose/yaml/source';
import { withFix } from '../../core/errors';
import { secretSetLine } from '../file/secret-names';

/** A stack in an environment's file. */
export interface StackInFile {
  environment: string;
  stack: string;
}

/** Adds the fix to a problem if that is a missing file of `variablesFrom` or `env_file`. */
export function withEnvFileFix(problem: ComposeProblem, at: StackInFile): ComposeProblem {
  if (problem.code !== 'missing-env-file') return problem;
  const command = secretSetLine(at.environment, ['stacks', at.stack, 'variables', 'NAME']);
  const change = problem.path.endsWith(VARIABLES_FROM)
    ? `remove the file from ${VARIABLES_FROM}`
    : `pass them as \${NAME} (${page('stacks.md#files-with-secrets')})`;
  const orPass = `or let CI pass them, under stacks.${at.stack}.variables: NAME: { fromEnvironment: NAME, secret: true }`;
  const message = withFix(problem.message, `encrypt its values, and ${change}: ${command}`, orPass, orCopy(at));
  return { ...problem, message };
}

/** @param key of the secret in the compose file */
export function withSecretFileFix(message: string, key: string, at: StackInFile): string {
  const command = secretSetLine(at.environment, ['stacks', at.stack, 'secrets', key]);
  return withFix(message, `encrypt its content, and remove file from the secret: ${command}`, orCopy(at));
}

function orCopy({ environment }: StackInFile): string {
  return `or copy the file that ${environment} was deployed with; an example file or your development file would change the deployed passwords`;
}
