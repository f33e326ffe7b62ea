/**
 * The subcommand `add`, which adds a stack to an environment file. For a user's own compose file, it calls
 * own/index.ts. A ready-made stack (catalog.ts) is handled here: its files are copied into `stacks/<name>` of the
 * project.
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import * as path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Option, type Command } from 'commander';
import { valueAt, withItem, withValue, type Keys } from '../../../config/file/edit';
import { CONFIG_KEY } from '../../../config/file/environment-file';
import { namesTarget } from '../../../config/file/environment-name';
import type { MergedSettings } from '../../../config/file/shared';
import { commandLine, home, isPackaged } from '../../../core/command-line';
import { Failure, usageError } from '../../../core/errors';
import { requireBytes, requireText } from '../../../core/read-text';
import { hintAt } from '../../../core/text/suggest';
import { collect, type CommandTarget, ENVIRONMENT_HELP, targetOf } from '../../target';
import { print } from '../../terminal/print';
import { writeNewFiles, type NewFile } from '../new-files';
import { CATALOG, RECEIVERS, type AddRequest, type ShippedStack } from './catalog';
import type { OwnOptions } from './own';
import { planPort } from './ports';

/** Files that aren't copied: the tests of the visualizer, which a clone has beside its source. */
const FOR_TESTS = /_test\.go$|(^|\/)testdata\//;

type AddOptions = Pick<AddRequest, 'alarms'> & OwnOptions;

function isShipped(name: string): name is keyof typeof CATALOG {
  return Object.hasOwn(CATALOG, name);
}

export function addAdd(program: Command): void {
  program
    .command('add')
    .description('add your compose file to an environment, or a ready-made stack')
    .argument('<stack>', `path of a compose file or its folder, or one of: ${Object.keys(CATALOG).join(', ')}`)
    .argument('[environment]', ENVIRONMENT_HELP)
    .addOption(new Option('--alarms <receiver>', 'for the visualizer: send alarms there').choices(RECEIVERS))
    .option('--name <name>', 'for a compose file: name of the stack; default: as docker compose names it')
    .option('--data <path>', 'a mounted folder with data, which becomes a volume; repeatable', collect)
    .option('--content <path>', 'a mounted folder whose files are sent to the nodes; repeatable', collect)
    .option('--secret <path>', 'a mounted file or folder that is sent as a secret; repeatable', collect)
    .option('--source <path>', 'a mount for development, which is left out; repeatable', collect)
    .action(async (name: string, environment: string | undefined, { alarms, ...composeFlags }: AddOptions) => {
      if (alarms && name !== 'visualizer') throw usageError('only the visualizer sends alarms');
      if (/\.ya?ml$/.test(environment ?? ''))
        throw usageError(
          'add takes one compose file',
          'add the first file, then list both files under stacks.<name>.compose',
        );
      const target = targetOf(environment);
      requireSettings(target);
      if (!isShipped(name)) {
        const looksLikePath = /[./]/.test(name);
        if (!looksLikePath && !existsSync(name))
          throw usageError(`${name} is neither a file nor a ready-made stack (${hintAt(name, Object.keys(CATALOG))})`);
        const { addOwn } = await import('./own');
        await addOwn(target, name, composeFlags);
        return;
      }
      const [flag] = Object.keys(composeFlags);
      if (flag !== undefined) throw usageError(`--${flag} is only for a compose file, such as ./${name}/compose.yaml`);
      if (namesTarget(target.project.fileOf(target.environment).merged.value)) {
        const cause = `${target.environment} is a guest, and ready-made stacks need ports and nodes of the swarm's owner`;
        throw usageError(cause, `add ${name} in the owner's project`);
      }
      if (!isPackaged() && target.project.folder === home) {
        throw usageError('a clone has these stacks already', 'name one in the environment file, see docs/stacks.md');
      }
      addShipped(target, name, alarms);
    });
}

/** @throws Failure (`usage`) if the file lacks `swarm:environment`, as when the user's own program has the settings */
function requireSettings({ project, environment }: CommandTarget): void {
  if (project.fileOf(environment).merged.own !== undefined) return;
  throw usageError(
    `add edits swarm:environment, which Pulumi.${environment}.yaml lacks`,
    'if your program has the settings, run init and add in an empty folder, and copy the stack’s files and entry from there',
  );
}

/** Copies a ready-made stack into the project, and adds its images, its entry and a rule for its port to the file. */
function addShipped(
  { project, environment }: CommandTarget,
  name: keyof typeof CATALOG,
  alarms: AddRequest['alarms'],
): void {
  const merged = project.fileOf(environment).merged;
  const settings = merged.value;
  const stack = CATALOG[name]({ environment, manager: firstManager(settings, environment), alarms });
  const file = project.fileOf(environment);
  const entries = newEntries(merged, name, stack);
  const { addition, note } = stack.published ? planPort(merged, stack.published) : {};
  // If the list of port rules comes from a shared file (`extends`), it is copied into the environment file before the
  // new rule is appended: a list there replaces the inherited list.
  const rulesFile = addition ? merged.fileOf(addition.keys) : merged.source;
  const isInherited = addition !== undefined && rulesFile !== merged.source;
  const inheritedRules: [Keys, unknown][] = isInherited ? [[addition.keys, valueAt(settings, addition.keys)]] : [];
  const files = filesOf(stack);
  const folder = `stacks/${name}`;
  checkProtection(project.folder, folder, stack);
  const kept = writeNewFiles(path.join(project.folder, folder), files);
  if (kept.length < Object.keys(files).length) print(`wrote ${folder}`);
  if (kept.length > 0) print(`kept  ${folder}: ${kept.length} of its files exist already`);
  file.edit((text) => {
    const changed = [...entries, ...inheritedRules].reduce(
      (at, [keys, value]) => withValue(at, ['config', CONFIG_KEY, ...keys], value),
      text,
    );
    return addition ? withItem(changed, ['config', CONFIG_KEY, ...addition.keys], addition.rule) : changed;
  });
  for (const [keys] of entries) print(`added ${keys.join('.')} to ${path.basename(file.path)}`);
  for (const [keys] of inheritedRules)
    print(`copied ${keys.join('.')} from ${rulesFile}; later changes of that list don't reach ${environment}`);
  if (addition) print(`added port ${addition.rule.port} to ${addition.keys.join('.')} in ${path.basename(file.path)}`);
  const next = [...stack.before, commandLine('up', environment), ...stack.after];
  print(['', ...(note ? [note] : []), stack.note, '', 'Next:', ...next.map((line) => `  ${line}`)].join('\n'));
}

/**
 * Guards against an unsafe copy of the stack in the project, which `add` would keep, as it overwrites no file.
 * @throws Error if one of the files in `protection` exists, and lacks the word that shows the protection
 */
function checkProtection(projectFolder: string, folder: string, { protection }: ShippedStack): void {
  if (!protection) return;
  const lacking = protection.files.filter((file) => {
    const existing = path.join(projectFolder, folder, file);
    return existsSync(existing) && !requireText(existing).includes(protection.word);
  });
  if (lacking.length === 0) return;
  throw new Failure({
    cause: `${folder} has ${lacking.join(', ')} without ${protection.word}, so ${protection.risk}`,
    fix: 'move those files away, run this again, then copy your own changes into the new files',
  });
}

function firstManager(settings: unknown, environment: string): string {
  const nodes = valueAt(settings, ['nodes']);
  const first: unknown = Array.isArray(nodes) && nodes.find((node) => valueAt(node, ['role']) === 'manager');
  const name = valueAt(first, ['name']);
  if (typeof name === 'string') return name;
  throw new Failure({
    cause: `${environment} has no manager`,
    fix: `add one under nodes in Pulumi.${environment}.yaml`,
  });
}

/**
 * Lists the settings that the environment lacks for a stack, as pairs of keys and value: its images, and its entry. An
 * existing entry only gets the compose files that it lacks, such as the one for `--alarms`.
 * @throws Error if the name of the stack or of an image is already used for something else
 */
function newEntries(merged: MergedSettings, name: string, { images, entry }: ShippedStack): [string[], unknown][] {
  const settings = merged.value;
  const taken = (keys: string[]): Error =>
    new Failure({
      cause: `${merged.fileOf(keys)} has another ${keys.join('.')} already`,
      fix: 'rename or remove that entry, then run this again',
    });
  const missingImages: [string[], unknown][] = [];
  for (const [image, value] of Object.entries(images)) {
    const context = valueAt(settings, ['images', image, 'context']);
    if (valueAt(settings, ['images', image]) === undefined) missingImages.push([['images', image], value]);
    else if (context !== value.context) throw taken(['images', image]);
  }
  const keys = ['stacks', name];
  if (valueAt(settings, keys) === undefined) return [...missingImages, [keys, entry]];
  const presentFiles: unknown[] = [valueAt(settings, [...keys, 'compose'])].flat();
  const wantedFiles = [entry.compose].flat();
  if (presentFiles[0] !== wantedFiles[0]) throw taken(keys);
  const allFiles = [...new Set([...presentFiles, ...wantedFiles])];
  if (isDeepStrictEqual(allFiles, presentFiles)) return missingImages;
  return [...missingImages, [[...keys, 'compose'], allFiles]];
}

/** Reads the files of a ready-made stack from the package, by their paths in the new stack's folder. */
function filesOf({ sources, adapt = String }: ShippedStack): Record<string, NewFile> {
  const files = Object.entries(sources).flatMap(([to, from]) => {
    const source = path.join(home, 'stacks', from);
    const inside = statSync(source).isFile() ? [''] : readdirSync(source, { recursive: true, encoding: 'utf8' });
    return inside.flatMap((file): [string, NewFile][] => {
      const [original, copy] = [path.join(source, file), path.join(to, file)];
      const stats = statSync(original);
      if (!stats.isFile() || FOR_TESTS.test(file)) return [];
      const content = requireBytes(original);
      return [[copy, { content: copy === 'compose.yaml' ? adapt(content.toString()) : content, mode: stats.mode }]];
    });
  });
  return Object.fromEntries(files);
}
