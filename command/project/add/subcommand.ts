/** Adds a stack to an environment: a user's compose file, or one that ships, which is copied into the project. */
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

/** Tests of the visualizer, which a clone has beside its source. */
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
    .action(async (name: string, environment: string | undefined, { alarms, ...own }: AddOptions) => {
      if (alarms && name !== 'visualizer') throw usageError('only the visualizer sends alarms');
      if (/\.ya?ml$/.test(environment ?? ''))
        throw usageError(
          'add takes one compose file',
          'add the first file, then list both files under stacks.<name>.compose',
        );
      const target = targetOf(environment);
      requireSettings(target);
      if (!isShipped(name)) {
        if (!/[./]/.test(name) && !existsSync(name))
          throw usageError(`${name} is neither a file nor a ready-made stack (${hintAt(name, Object.keys(CATALOG))})`);
        const { addOwn } = await import('./own');
        await addOwn(target, name, own);
        return;
      }
      const [flag] = Object.keys(own);
      if (flag !== undefined) throw usageError(`--${flag} is only for a compose file, such as ./${name}/compose.yaml`);
      if (namesTarget(target.project.fileOf(target.environment).merged.value)) {
        const cause = `${target.environment} is a guest, and ready-made stacks need ports and nodes of the swarm's owner`;
        throw usageError(cause, `add ${name} in the owner's project`);
      }
      if (!isPackaged() && target.project.folder === home) {
        throw usageError('a clone has these stacks already', 'name one in the environment file, see docs/stacks.md');
      }
      add(target, name, alarms);
    });
}

/** @throws Failure (`usage`) if a program has the settings, which `add` can't edit */
function requireSettings({ project, environment }: CommandTarget): void {
  if (project.fileOf(environment).merged.own !== undefined) return;
  throw usageError(
    `add edits swarm:environment, which Pulumi.${environment}.yaml lacks`,
    'if your program has the settings, run init and add in an empty folder, and copy the stack’s files and entry from there',
  );
}

function add({ project, environment }: CommandTarget, name: keyof typeof CATALOG, alarms: AddRequest['alarms']): void {
  const merged = project.fileOf(environment).merged;
  const settings = merged.value;
  const stack = CATALOG[name]({ environment, manager: firstManager(settings, environment), alarms });
  const file = project.fileOf(environment);
  const entries = newEntries(merged, name, stack);
  const { addition, note } = stack.published ? planPort(merged, stack.published) : {};
  // A list in the environment file replaces that of a shared file, so it has to begin with the inherited rules.
  const rulesFile = addition ? merged.fileOf(addition.keys) : merged.source;
  const isInherited = addition !== undefined && rulesFile !== merged.source;
  const copies: [Keys, unknown][] = isInherited ? [[addition.keys, valueAt(settings, addition.keys)]] : [];
  const files = filesOf(stack);
  const folder = `stacks/${name}`;
  checkProtection(project.folder, folder, stack);
  const kept = writeNewFiles(path.join(project.folder, folder), files);
  if (kept.length < Object.keys(files).length) print(`wrote ${folder}`);
  if (kept.length > 0) print(`kept  ${folder}: ${kept.length} of its files exist already`);
  file.edit((text) => {
    const changed = [...entries, ...copies].reduce(
      (at, [keys, value]) => withValue(at, ['config', CONFIG_KEY, ...keys], value),
      text,
    );
    return addition ? withItem(changed, ['config', CONFIG_KEY, ...addition.keys], addition.rule) : changed;
  });
  for (const [keys] of entries) print(`added ${keys.join('.')} to ${path.basename(file.path)}`);
  for (const [keys] of copies)
    print(`copied ${keys.join('.')} from ${rulesFile}; later changes of that list don't reach ${environment}`);
  if (addition) print(`added port ${addition.rule.port} to ${addition.keys.join('.')} in ${path.basename(file.path)}`);
  const next = [...stack.before, commandLine('up', environment), ...stack.after];
  print(['', ...(note ? [note] : []), stack.note, '', 'Next:', ...next.map((line) => `  ${line}`)].join('\n'));
}

/** @throws Error if the project has files of the stack that would be kept, and that lack its protection */
function checkProtection(projectFolder: string, folder: string, { protection }: ShippedStack): void {
  if (!protection) return;
  const lacking = protection.files.filter((file) => {
    const place = path.join(projectFolder, folder, file);
    return existsSync(place) && !requireText(place).includes(protection.word);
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

/** Lists what the environment lacks of a stack. @throws Error if one of its names stands for something else */
function newEntries(merged: MergedSettings, name: string, { images, entry }: ShippedStack): [string[], unknown][] {
  const settings = merged.value;
  const taken = (keys: string[]): Error =>
    new Failure({
      cause: `${merged.fileOf(keys)} has another ${keys.join('.')} already`,
      fix: 'rename or remove that entry, then run this again',
    });
  const lacking = Object.entries(images).flatMap(([image, value]): [string[], unknown][] => {
    const context = valueAt(settings, ['images', image, 'context']);
    if (valueAt(settings, ['images', image]) === undefined) return [[['images', image], value]];
    if (context !== value.context) throw taken(['images', image]);
    return [];
  });
  const keys = ['stacks', name];
  if (valueAt(settings, keys) === undefined) return [...lacking, [keys, entry]];
  const present: unknown[] = [valueAt(settings, [...keys, 'compose'])].flat();
  const wanted = [entry.compose].flat();
  if (present[0] !== wanted[0]) throw taken(keys);
  const all = [...new Set([...present, ...wanted])];
  return isDeepStrictEqual(all, present) ? lacking : [...lacking, [[...keys, 'compose'], all]];
}

function filesOf({ sources, adapt = String }: ShippedStack): Record<string, NewFile> {
  const files = Object.entries(sources).flatMap(([to, from]) => {
    const source = path.join(home, 'stacks', from);
    const inside = statSync(source).isFile() ? [''] : readdirSync(source, { recursive: true, encoding: 'utf8' });
    return inside.flatMap((file): [string, NewFile][] => {
      const [place, copy] = [path.join(source, file), path.join(to, file)];
      const found = statSync(place);
      if (!found.isFile() || FOR_TESTS.test(file)) return [];
      const content = requireBytes(place);
      return [[copy, { content: copy === 'compose.yaml' ? adapt(content.toString()) : content, mode: found.mode }]];
    });
  });
  return Object.fromEntries(files);
}
