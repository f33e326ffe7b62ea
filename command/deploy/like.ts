/**
 * The option `--like` of `up` and `down`, for temporary environments such as the preview of a pull request.
 * `up pr-12 --like preview` copies the template Pulumi.preview.yaml to Pulumi.pr-12.yaml, hides the copy from git, and
 * deploys it. `down pr-12 --like preview` writes the copy again, deletes the environment, and removes the copy.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { Option } from 'commander';
import { valueAt, withValue } from '../../config/file/edit';
import { commandLine } from '../../core/command-line';
import { Failure, usageError } from '../../core/errors';
import { requireText } from '../../core/read-text';
import type { ExportedState } from '../../core/state/exported';
import { excludeLocally, includeLocally } from '../project/init/gitignore';
import { exportState } from '../project/pulumi/state';
import { findStack, requirePassphrase, stateExists } from '../project/state/presence';
import { hasSalt, needsKeyOfState } from '../project/state/salt';
import { initState } from '../project/state/stack';
import { copyHeading, isCopy, isTemporary } from '../project/templates';
import type { CommandTarget, NamedEnvironment } from '../target';
import { printError } from '../terminal/print';

const IF_STATE_IS_LOST = 'If it still runs, the owner of the swarm can remove it with `guests remove`.';

export function likeOption(): Option {
  return new Option('--like <template>', 'use a copy of this environment’s file, which has `temporary: true`');
}

/** Writes the environment's file for `up`. @throws Failure if the environment exists, and is no copy of a template */
export async function prepareLike(target: NamedEnvironment, template: string): Promise<void> {
  const { project, environment } = target;
  const { hasState } = writeCopy(target, template);
  if (hasState || !hasSalt(project.fileOf(environment).path)) return;
  // Creates the Pulumi stack here. `up` would refuse to: for it, a file with an encryption salt means that a state
  // exists which this checkout can't see. But this salt only comes from the template.
  requirePassphrase(target);
  await initState(target);
}

/**
 * Runs `down` with a copy of the template, and then removes the Pulumi stack and the copy.
 * @throws Failure if the environment exists, and is no copy of a template
 */
export async function downLike(target: CommandTarget, template: string, down: () => Promise<void>): Promise<void> {
  const { project, environment, options } = target;
  if (options.length > 0) throw usageError('down --like takes no options for Pulumi', 'remove them');
  const { hasState } = writeCopy(target, template);
  if (hasState) await down();
  else printError(`environment ${environment}: nothing to delete, as it has no state. ${IF_STATE_IS_LOST}`);
  // On Pulumi Cloud, `down` keeps the empty stack of a file with encrypted values.
  if (hasState && stateExists(target)) project.pulumi(['stack', 'rm', environment, '--yes', '--preserve-config']);
  const { path: copy } = project.fileOf(environment);
  rmSync(copy);
  includeLocally(copy);
}

/** Writes the environment's file from the template. Refuses to overwrite an environment that isn't such a copy. */
function writeCopy(target: NamedEnvironment, template: string): { hasState: boolean } {
  const { project, environment } = target;
  // The name becomes part of the names of stacks and sites.
  if (!/^[a-z\d][a-z\d-]*$/.test(environment))
    throw usageError(`'${environment}' is not a valid name for --like`, 'use lower-case letters, digits and hyphens');
  const original = readTemplate({ project, environment: template });
  const file = project.fileOf(environment);
  if (existsSync(file.path) && !(isCopy(target) && isTemporary(target)))
    throw notACopy(environment, `has its own file, ${path.basename(file.path)}`);
  const state = findStack(target).exists ? exportState(target) : undefined;
  if (state && !isTemporaryState(state)) throw notACopy(environment, 'is deployed, and is not temporary');
  excludeLocally(file.path);
  writeFileSync(file.path, copyHeading(environment, template) + original);
  // A copy without a salt gets that of the state. Otherwise Pulumi would rewrite the file to add it, and drop the
  // heading that marks the file as a copy.
  const salt = valueAt(state, ['deployment', 'secrets_providers', 'state', 'salt']);
  const lacksSalt = salt !== undefined && !hasSalt(file.path);
  // `edit` is called even without a change, as it also clears the cached content of the earlier copy.
  file.edit((text) => (lacksSalt ? withValue(text, ['encryptionsalt'], salt) : text));
  // Unlike `findStack`, `stateExists` refuses a state that is in another organization.
  return { hasState: state !== undefined || stateExists(target) };
}

/** @throws Failure unless other environments can be made from the file */
function readTemplate(template: NamedEnvironment): string {
  const file = template.project.fileOf(template.environment);
  const name = path.basename(file.path);
  if (!isTemporary(template)) {
    throw new Failure({
      cause: `--like needs the file of a temporary guest, and ${name} lacks \`temporary: true\``,
      fix: `create a template: ${commandLine('init preview --target <project>/<environment> --temporary')}`,
    });
  }
  if (isCopy(template)) throw usageError(`${name} is a copy itself`, 'name the template in its first line');
  if (needsKeyOfState(file.document)) {
    throw new Failure({
      cause: `only the Pulumi stack ${template.environment} has the key for the encrypted values in ${name}`,
      fix: `encrypt them with a passphrase: pulumi stack change-secrets-provider passphrase --stack ${template.environment}`,
    });
  }
  return requireText(file.path);
}

/** True for the state of a temporary guest, also if its first run has ended before it made anything. */
function isTemporaryState({ deployment }: ExportedState): boolean {
  const made = (deployment?.resources ?? []).filter(({ custom, type }) => custom && !type.startsWith('pulumi:'));
  const guests = made.filter(({ type }) => type === 'swarm:index:Guest');
  if (guests.length === 0) return made.length === 0;
  return guests.every(({ inputs }) => valueAt(inputs, ['temporary']) === true);
}

function notACopy(environment: string, reason: string): Failure {
  return new Failure({
    cause: `the environment ${environment} ${reason}, so --like leaves it alone`,
    fix: 'choose another name, or leave out --like',
  });
}
