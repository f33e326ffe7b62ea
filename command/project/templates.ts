/**
 * Recognises templates and their copies. A template is the environment file of a guest with `temporary: true`.
 * `up pr-12 --like preview` copies Pulumi.preview.yaml to Pulumi.pr-12.yaml, and deploys that copy.
 */
import { valueAt } from '../../config/file/edit';
import { namesTarget } from '../../config/file/environment-name';
import { commandLine } from '../../core/command-line';
import { requireText } from '../../core/read-text';
import type { NamedEnvironment } from '../target';

/** The preview of the pull request 12 is the environment `pr-12`. */
export const PREVIEW_PREFIX = 'pr-';

/** True if the environment's file describes a temporary guest. @throws Error if it has no file */
export function isTemporary({ project, environment }: NamedEnvironment): boolean {
  const { value } = project.fileOf(environment).merged;
  return namesTarget(value) && valueAt(value, ['temporary']) === true;
}

/** Lists the subcommands with which a person tries out an environment's file. */
export function deploySteps(environment: string, isTemplate: boolean): string[] {
  if (!isTemplate) return [commandLine('preview', environment), commandLine('up', environment)];
  const copy = `${PREVIEW_PREFIX}0`;
  return [commandLine('up', copy, '--like', environment), commandLine('down', copy, '--like', environment)];
}

/** Returns the first line of a copy. */
export function copyHeading(environment: string, template: string): string {
  return `${copyMark(environment)} Pulumi.${template}.yaml. Edit that file, as --like overwrites this one.\n`;
}

/** True if `--like` has written the environment's file. */
export function isCopy({ project, environment }: NamedEnvironment): boolean {
  return requireText(project.fileOf(environment).path).startsWith(copyMark(environment));
}

/**
 * Returns the words with which a copy begins. They include the environment's name, so that a file which somebody has
 * copied by hand from a copy doesn't count as one.
 */
function copyMark(environment: string): string {
  return `# The environment ${environment} is a copy of`;
}
