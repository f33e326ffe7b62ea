/**
 * `add <compose file>`: writes an entry for a user's own compose file under `stacks` in the environment file, and
 * prints what the user should know before the first `up`. The compose file stays as it is. `init --target` uses this
 * too.
 */
import { existsSync, realpathSync } from 'node:fs';
import * as path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { valueAt, withoutKey, withValue } from '../../../../config/file/edit';
import { CONFIG_KEY } from '../../../../config/file/environment-file';
import { namesTarget, withEnvironmentName } from '../../../../config/file/environment-name';
import { secretSetLine } from '../../../../config/file/secret-names';
import { stackName } from '../../../../config/schema/stack';
import { page } from '../../../../core/command-line';
import { socketWarnings } from '../../../../core/compose/check/socket';
import { envFileReferences } from '../../../../core/compose/env-files';
import { besideCompose, type ComposeFiles, loadComposeFiles, parseWithFiles } from '../../../../core/compose/files';
import type { MountKind } from '../../../../core/compose/mounted';
import { neededContents } from '../../../../core/compose/objects';
import type { ComposeFile, ParsedCompose } from '../../../../core/compose/parse';
import { buildsOf } from '../../../../core/compose/read/build';
import { formatProblem } from '../../../../core/compose/yaml/source';
import { Failure, usageError } from '../../../../core/errors';
import { isRegularFile, readSource } from '../../../../core/read-text';
import { isRecord } from '../../../../core/records';
import { quote } from '../../../../core/ssh/shell';
import { hintAt } from '../../../../core/text/suggest';
import type { NamedEnvironment } from '../../../target';
import { print, printError } from '../../../terminal/print';
import { canAsk, choose } from '../../../terminal/question';
import { isIgnored } from '../../init/gitignore';
import { EXAMPLE } from '../../init/project-files';
import { writeAndList } from '../../new-files';
import { deploySteps, isTemporary } from '../../templates';
import { resetPorts } from './guest';
import { type MountedPath, mountedPaths, writtenPath } from './mounts';
import { dataNotes, downtimeNotes, oneShotNotes, portNotes, section, unsetNotes } from './notes';
import { type DotenvValues, findPasswords, passwordNotes, type Passwords } from './passwords';
import { takenPortNotes } from './taken-ports';
import { variablesFor } from './variables';

/** The flags of `add`: `--name` for the stack, and the mounted paths given with `--data`, `--content` and so on. */
export type OwnOptions = { name?: string } & Partial<Record<MountKind, string[]>>;

/** The settings of a stack that `add` writes, as the parser takes them. */
type Settings = Pick<ComposeFile, 'stack' | 'variables' | 'variablesFrom' | 'mounts' | 'unknown'>;

/** What each kind of mounted path becomes on the swarm, in words for the user. */
const MEANINGS: Readonly<Record<MountKind, string>> = {
  data: 'a volume, which starts without the files on this computer',
  content: 'sent to the nodes, read-only',
  secret: 'sent to the nodes as a secret, read-only',
  source: 'left out, so the image must have the files',
};

/**
 * Adds the stack, unless an earlier run has added it. May ask on the terminal about mounts and passwords.
 * @param composePath a compose file or its folder, from the current folder
 * @param lastSteps the last commands to suggest under "Next:"
 */
export async function addOwn(
  target: NamedEnvironment,
  composePath: string,
  options: OwnOptions,
  lastSteps = deploySteps(target.environment, isTemporary(target)),
): Promise<void> {
  const { project, environment } = target;
  const file = project.fileOf(environment);
  const merged = project.fileOf(environment).merged;
  const settings = merged.value;

  // Read the compose file, and find the stack's name and variables.
  const loaded = loadComposeFiles(composePath, readSource);
  if ('failure' in loaded) throw usageError(loaded.failure);
  const { files } = loaded;
  const folder = realpathSync(path.dirname(files.file));
  const inProject = (name: string): string => path.relative(project.folder, path.join(folder, name));
  const compose = inProject(path.basename(files.file));
  const hasDotenv = isRegularFile(path.join(folder, '.env'));
  const dotenvSetting: Settings = hasDotenv ? { variablesFrom: ['.env'] } : {};
  const withDotenvOnly = parse(files, dotenvSetting);
  const isGuest = namesTarget(settings);
  // The key under `stacks` may have a placeholder: `shop-{environment}` names the stack `shop-pr-12`.
  const stackKey = writtenName(target, options.name ?? nameFor(withDotenvOnly, folder, settings, compose));
  const stack = isGuest ? withEnvironmentName(stackKey, merged.source) : stackKey;
  // `unknown` names the variables that the user still has to set, and `copied` the build arguments taken from `.env`.
  const { known: variables, unknown, copied } = variablesFor(withDotenvOnly, stack);
  const variableSettings = { ...dotenvSetting, variables };
  const withVariables = parse(files, { ...variableSettings, unknown });

  // The new stack replaces the example of `init`. An example in a shared file stays, as other environments have it too.
  const replacesExample =
    hasUnchangedExample(project.folder, settings) &&
    compose !== EXAMPLE.file &&
    merged.fileOf(['stacks', EXAMPLE.stack, 'compose']) === merged.source;
  const takesNameOfExample = replacesExample && stack === EXAMPLE.stack;
  const stackFile = merged.fileOf(['stacks', stack, 'compose']);
  if (!takesNameOfExample && isAlreadyAdded(settings, stack, compose, stackFile)) {
    const alreadyAdded = `${stackFile} has stacks.${stack} already`;
    const hasMountFlags = Object.keys(options).some((flag) => flag !== 'name');
    if (hasMountFlags) throw new Failure({ cause: alreadyAdded, fix: `change stacks.${stack}.mounts there` });
    print(`${alreadyAdded}; change its settings there`);
    return;
  }

  // Decide the kind of each mounted path: by a flag, by the files on this computer, or by asking.
  const paths = withKindsFromFlags(mountedPaths(files.file, withVariables.root), options);
  // Check for errors first, so that the user doesn't answer questions in vain. As `source`, a guess is left out.
  const provisional = paths.map((mount): MountedPath => (mount.isGuess ? { ...mount, kind: 'source' } : mount));
  requireValid(parse(files, { ...variableSettings, stack, unknown, mounts: kindsByPath(provisional) }));
  const decided = await askForGuesses(paths);
  const mounts = kindsByPath(decided);
  const parsed = requireValid(parse(files, { ...variableSettings, stack, unknown, mounts }));

  // Offer to encrypt the passwords in `.env`, unless the machines run on this computer.
  const envFiles = parsed.root
    .at('services')
    .records()
    .flatMap(([, service]) => envFileReferences(service).map((one) => one.path));
  const passwords: Passwords = project.fileOf(environment).settings.machines.isLocal
    ? { files: [] }
    : findPasswords(parsed, (values) =>
        parse(files, { variables: { ...values, ...variables }, stack, unknown, mounts }),
      );
  const encrypted = passwords.dotenv && (await offerEncryption(target, inProject('.env'), passwords.dotenv));
  const allVariables = { ...variables, ...encrypted };

  // Write the entry into the environment file. A guest may publish no ports, so it gets a second compose file that
  // resets them.
  const reset = isGuest ? resetPorts(compose, stackKey, parsed.model) : undefined;
  if (reset) writeAndList(project.folder, { [reset.file]: reset.text });
  const entry = {
    compose: reset ? [compose, reset.file] : compose,
    // The empty list says that `.env` is left unread on purpose. Without it, the stack would report the unread file.
    ...(hasDotenv && { variablesFrom: encrypted ? [] : inProject('.env') }),
    ...(Object.keys(allVariables).length > 0 && { variables: allVariables }),
    ...(Object.keys(mounts).length > 0 && { mounts }),
  };
  const others = stackNames(settings).filter((name) => !replacesExample || name !== EXAMPLE.stack);
  const keysOf = (name: string): string[] => ['config', CONFIG_KEY, 'stacks', name];
  file.edit((text) => {
    const added = withValue(text, keysOf(stackKey), entry);
    return replacesExample && stack !== EXAMPLE.stack ? withoutKey(added, keysOf(EXAMPLE.stack)) : added;
  });

  // Tell the user what was added, what to watch out for, and what to run next.
  const secrets = neededContents(parsed.model).filter(({ kind }) => kind === 'secret');
  const secretMounts = decided.filter(({ kind }) => kind === 'secret').map((one) => one.path);
  const confidential = ['.env', ...envFiles, ...secretMounts, ...secrets.flatMap((one) => one.file ?? [])];
  const lines = [
    `added stacks.${stackKey} to ${path.basename(file.path)}`,
    ...(replacesExample
      ? [`removed the example stacks.${EXAMPLE.stack} from it; ${EXAMPLE.file} is no longer used`]
      : []),
    ...section(
      `Mounts (${page('compose.md')}):`,
      decided.flatMap(({ path: mounted, kind }) => (kind ? `${mounted} is ${kind}: ${MEANINGS[kind]}` : [])),
    ),
    ...section(`Build arguments, copied from .env to stacks.${stack}.variables; change them there:`, copied),
    ...unsetNotes(stack, parsed.root, parsed.model),
    ...section('Not deployed:', leftOut(files, parsed, stack)),
    ...(reset?.notes ?? []),
    ...(isGuest ? [] : portNotes(settings, stack, parsed.model)),
    ...(isGuest ? [] : takenPortNotes(stack, parsed.model, { settings, folder: project.folder, others })),
    ...section(
      'On several nodes, this works differently than under docker compose:',
      socketWarnings(parsed, [valueAt(settings, ['nodes'])].flat().length).map(formatProblem),
    ),
    ...oneShotNotes(stack, parsed.model),
    ...dataNotes(settings, stack, parsed.model),
    ...downtimeNotes(
      stack,
      parsed.model,
      buildsOf(parsed.root).map(({ service }) => service),
    ),
    ...passwordNotes({ ...passwords, environment, stack: stackKey, isEncrypted: encrypted !== undefined, inProject }),
    ...section(
      `Git doesn't ignore these files. Add each file with a password or key to .gitignore (${page('stacks.md#files-with-secrets')}):`,
      unignored(project.folder, folder, confidential),
    ),
    ...section('Next:', [
      ...unknown.map((name) => secretSetLine(environment, ['stacks', stackKey, 'variables', name])),
      ...secrets
        .filter((one) => one.file === undefined)
        .map(({ key }) => secretSetLine(environment, ['stacks', stackKey, 'secrets', key])),
      ...lastSteps,
    ]),
  ];
  print(lines.join('\n'));
}

/** Returns the value of the stack's `mounts`, such as `{ './uploads': 'data' }`. Paths without a kind get no entry. */
function kindsByPath(paths: readonly MountedPath[]): Record<string, MountKind> {
  return Object.fromEntries(paths.flatMap(({ path: mounted, kind }) => (kind ? [[mounted, kind]] : [])));
}

/**
 * Asks whether the values of `.env` should be copied into the environment file, encrypted.
 * @returns the variables that replace `.env`; undefined if the user keeps the file, or there is no terminal
 */
async function offerEncryption(
  target: NamedEnvironment,
  file: string,
  { passwords, plain, secret }: DotenvValues,
): Promise<Record<string, unknown> | undefined> {
  if (!canAsk()) return undefined;
  const { environment } = target;
  const question = [
    `${file} has passwords: ${passwords.join(', ')}`,
    `  encrypt  copy its values to Pulumi.${environment}.yaml, encrypted, so that all checkouts and CI deploy the same values`,
    `  keep     read ${file} at each up, so that ${environment} gets the values of whichever checkout runs it`,
  ];
  if ((await choose(question.join('\n'), ['encrypt', 'keep'], 'encrypt')) !== 'encrypt') return undefined;
  printError(`encrypting ${Object.keys(secret).join(', ')}`);
  const { Secrets } = await import('../../secret/secrets');
  return { ...plain, ...(await new Secrets(target).encryptAll(secret)) };
}

/** Lists the files of a stack that a commit of the project would include, by their path in the project. */
function unignored(project: string, folder: string, names: readonly string[]): string[] {
  return [...new Set(names.map((name) => path.resolve(folder, name)))]
    .filter((file) => file.startsWith(path.join(project, path.sep)) && existsSync(file) && !isIgnored(file))
    .map((file) => path.relative(project, file));
}

function parse(files: ComposeFiles, settings: Settings): ParsedCompose {
  return parseWithFiles({ ...files, ...settings, builds: true }, readSource);
}

function requireValid(parsed: ParsedCompose): Extract<ParsedCompose, { problems: [] }> {
  if (parsed.model) return parsed;
  const cause = parsed.problems.map(formatProblem).join('\n');
  const flags = parsed.problems.some(({ code }) => code === 'undecided-mount')
    ? ['for a line under `mounts`, add --data, --content or --source and the path']
    : [];
  throw new Failure({
    cause,
    fix: [`correct that file, then run this again; see ${page('compose.md')}`, ...flags],
  });
}

/** Returns the name of the stack that already has this compose file, or else docker compose's name for the project. */
function nameFor({ root }: ParsedCompose, folder: string, settings: unknown, compose: string): string {
  const existingName = stackNames(settings).find((name) => hasFile(settings, name, compose));
  const projectName = root.scope.variables.COMPOSE_PROJECT_NAME ?? root.at('name').text() ?? path.basename(folder);
  if (existingName !== undefined) return existingName;
  return projectName
    .toLowerCase()
    .replaceAll(/[^a-z0-9_-]/g, '')
    .replace(/^[_-]+/, '');
}

/**
 * Returns the stack's key in the environment file. For a temporary guest, `shop` becomes `shop-{environment}`: each
 * pull request gets a copy of that file, and their stacks run on the same swarm.
 */
function writtenName(target: NamedEnvironment, name: string): string {
  if (!isTemporary(target) || name.includes('{environment}')) return name;
  const ending = `-${target.environment}`;
  return `${name.endsWith(ending) ? name.slice(0, -ending.length) : name}-{environment}`;
}

function stackNames(settings: unknown): string[] {
  const stacks = valueAt(settings, ['stacks']);
  return Object.keys(isRecord(stacks) ? stacks : {});
}

/** True if the first path under `compose` of this stack is the given compose file, or its folder. */
function hasFile(settings: unknown, stack: string, compose: string): boolean {
  const [first] = [valueAt(settings, ['stacks', stack, 'compose'])].flat();
  return (
    typeof first === 'string' && [compose, path.dirname(compose)].includes(path.join(first, '.').replace(/\/$/, ''))
  );
}

/**
 * True if an earlier run has added the stack.
 * @throws Error if the name is invalid, or belongs to a stack with another compose file
 */
function isAlreadyAdded(settings: unknown, stack: string, compose: string, file: string): boolean {
  if (!stackName.safeParse(stack).success)
    throw usageError(`"${stack}" is not a valid stack name`, 'add --name, with lower-case letters, digits, - and _');
  if (valueAt(settings, ['stacks', stack]) === undefined) return false;
  if (!hasFile(settings, stack, compose))
    throw new Failure({ cause: `${file} has another stacks.${stack} already`, fix: 'choose another name with --name' });
  return true;
}

/**
 * True if the example of `init` is unchanged and unused. `add` then removes it to free port 80 for applications and
 * HTTPS.
 */
function hasUnchangedExample(project: string, settings: unknown): boolean {
  const read = readSource(path.join(project, EXAMPLE.file));
  const entry = valueAt(settings, ['stacks', EXAMPLE.stack]);
  const otherSettings = JSON.stringify(settings).replace(JSON.stringify({ [EXAMPLE.stack]: entry }).slice(1, -1), '');
  // Another setting may name the stack, as `dependsOn: [web]` does, or its service, as the site `web_web:80` does.
  const isReferredTo = new RegExp(`"${EXAMPLE.stack}(_|"[,\\]])`).test(otherSettings);
  const isEntryUnchanged = isRecord(entry) && isDeepStrictEqual(Object.entries(entry), [['compose', EXAMPLE.file]]);
  const isFileUnchanged = 'text' in read && read.text.replaceAll('\r', '') === EXAMPLE.text;
  return isEntryUnchanged && isFileUnchanged && !isReferredTo;
}

/**
 * Gives each path that a flag names, as in `--data ./uploads`, the kind of that flag.
 * @throws Error if the flags don't fit the mounts, or if a path with a `problem` has no flag
 */
function withKindsFromFlags(paths: readonly MountedPath[], options: OwnOptions): MountedPath[] {
  const mountedNames = paths.map((mounted) => mounted.path);
  const flagKinds = new Map<string, MountKind>();
  for (const kind of Object.keys(MEANINGS) as MountKind[]) {
    for (const mounted of (options[kind] ?? []).map(writtenPath)) {
      if (!mountedNames.includes(mounted))
        throw usageError(`--${kind}: no service mounts ${mounted} (${hintAt(mounted, mountedNames)})`);
      if ((flagKinds.get(mounted) ?? kind) !== kind)
        throw usageError(`${mounted} can't be both ${flagKinds.get(mounted)} and ${kind}`);
      flagKinds.set(mounted, kind);
    }
  }
  const refused: string[] = [];
  for (const { path: mounted, problem, isFile } of paths) {
    if (isFile && flagKinds.get(mounted) === 'data') refused.push(`${mounted}: it is a file, and a volume is a folder`);
    else if (problem !== undefined && !flagKinds.has(mounted)) refused.push(`${mounted}: ${problem}`);
  }
  if (refused.length > 0)
    throw new Failure({
      cause: refused.join('\n'),
      fix: 'mount a folder that has the file; or, if the service only reads the file, add --content and its path',
    });
  return paths.map((mounted) =>
    flagKinds.has(mounted.path) ? { ...mounted, kind: flagKinds.get(mounted.path), isGuess: false } : mounted,
  );
}

/**
 * Asks the user for the kind of each path that is only guessed.
 * @throws Error without a terminal, with the flags that would confirm the guesses
 */
async function askForGuesses(paths: readonly MountedPath[]): Promise<MountedPath[]> {
  const guesses = paths.filter(({ isGuess }) => isGuess);
  if (guesses.length === 0) return [...paths];
  const kinds = ['data', 'content', 'source'] as const;
  const meanings = ['A mounted folder is one of:', ...kinds.map((kind) => `  ${kind.padEnd(8)} ${MEANINGS[kind]}`)];
  const about = ({ path: one, targets, kind, reason }: MountedPath): string =>
    `${one} (at ${targets.join(', ')}) may be ${kind}, as ${reason}`;
  if (!canAsk()) {
    const flags = guesses.map(({ path: one, kind }) => `--${kind} ${quote(one)}`).join(' ');
    const cause = ['there is no terminal to ask on', ...guesses.map(about), ...meanings].join('\n');
    throw new Failure({ cause, fix: `if these guesses are right, run this again with: ${flags}` });
  }
  printError(meanings.join('\n'));
  const decided: MountedPath[] = [];
  for (const one of paths)
    decided.push(one.isGuess ? { ...one, kind: await choose<MountKind>(about(one), kinds, one.kind) } : one);
  return decided;
}

/** Lists the files and profiles that docker compose may use on this computer, but that the stack leaves out. */
function leftOut(files: ComposeFiles, { profiles, root }: ParsedCompose, stack: string): string[] {
  const overrides = ['yaml', 'yml']
    .map((ending) => `${path.parse(files.file).name}.override.${ending}`)
    .filter((name) => existsSync(besideCompose(files, name)));
  return [
    ...('COMPOSE_FILE' in root.scope.variables
      ? [`further files in COMPOSE_FILE; list them under stacks.${stack}.compose`]
      : []),
    ...overrides.map((name) => `${name}; to merge it over the file, list both under stacks.${stack}.compose`),
    ...(profiles.size === 0
      ? []
      : [
          `services with the profiles ${[...profiles].join(', ')}, unless COMPOSE_PROFILES or stacks.${stack}.profiles names one`,
        ]),
  ];
}
