/**
 * Lists the files that a deployment of an environment reads, so that `init --ci` can warn of those that git ignores and
 * that a CI job would lack. The settings aren't validated, and encrypted values stay unknown.
 */
import { existsSync } from 'node:fs';
import * as path from 'node:path';
import { pathsWhere, valueAt } from '../../../config/file/edit';
import { envFileReferences } from '../../../core/compose/env-files';
import { besideCompose, fromCompose, loadComposeFiles, parseWithFiles } from '../../../core/compose/files';
import { listingsOf, textsOf } from '../../../core/compose/load/reading';
import type { ComposeFile } from '../../../core/compose/parse';
import { buildsOf } from '../../../core/compose/read/build';
import { readSource } from '../../../core/read-text';
import { dockerfilePath } from '../../../core/docker/build/build-context';
import { isRecord } from '../../../core/records';
import type { NamedEnvironment } from '../../target';

/** Keys of the environment file that name a file or folder, outside of `stacks`. */
const PATH_KEYS = ['privateKeyFile', 'certificateFile', 'knownHostsFile', 'context'];

/**
 * Returns absolute paths. For a build, lists only the context and the Dockerfile, not the files that the Dockerfile
 * copies.
 */
export function neededFiles({ project, environment }: NamedEnvironment): string[] {
  const { own: ownSettings, value: settings } = project.fileOf(environment).merged;
  const resolved = (paths: unknown): string[] => textsIn(paths).map((file) => path.resolve(project.folder, file));
  const namedPaths = pathsWhere(settings, (value) => typeof value === 'string')
    .filter((keys) => keys[0] !== 'stacks' && PATH_KEYS.includes(String(keys.at(-1))))
    .map((keys) => valueAt(settings, keys));
  const stackFiles = Object.values(fieldsOf(valueAt(settings, ['stacks'])))
    .map(fieldsOf)
    .flatMap((entry) => filesOfStack(entry, resolved(entry.compose), resolved(entry.variablesFrom)));
  const all = [
    project.fileOf(environment).path,
    ...resolved(valueAt(ownSettings, ['extends'])),
    ...resolved(namedPaths),
  ];
  return [...new Set([...all, ...stackFiles])];
}

/**
 * Lists a stack's compose files and `.env` files, and what they refer to: included files, `env_file`, configs, secrets,
 * mounted files and builds.
 * @param entry the stack's entry in the environment file
 */
function filesOfStack(entry: Record<string, unknown>, composePaths: string[], variablesFrom: string[]): string[] {
  const loaded = loadComposeFiles(composePaths, readSource);
  if ('failure' in loaded) return [...composePaths, ...variablesFrom];
  const { files } = loaded;
  const given = Object.entries(fieldsOf(entry.variables));
  const { root, referenced } = parseWithFiles(
    {
      ...files,
      envFileFormat: entry.envFileFormat as ComposeFile['envFileFormat'],
      variables: Object.fromEntries(given.filter((one): one is [string, string] => typeof one[1] === 'string')),
      // Encrypted values, references to the shell's variables, and the names of built images.
      unknown: [
        ...given.flatMap(([name, value]) => (isRecord(value) ? name : [])),
        ...Object.keys(fieldsOf(entry.images)),
      ],
      variablesFrom: fromCompose(
        files.file,
        variablesFrom.filter((file) => existsSync(file)),
      ),
      profiles: entry.profiles === undefined ? undefined : textsIn(entry.profiles),
      mounts: fieldsOf(entry.mounts) as ComposeFile['mounts'],
      builds: true,
    },
    readSource,
  );
  const services = root.at('services').records();
  const contents = ['configs', 'secrets'].flatMap((section) => root.at(section).records());
  const inCompose = [
    ...Object.keys(textsOf({ ...referenced.files, ...referenced.envFiles })),
    ...services.flatMap(([, service]) => envFileReferences(service).flatMap((one) => (one.required ? one.path : []))),
    ...contents.flatMap(([, content]) => content.at('file').file() ?? []),
    ...Object.entries(listingsOf(referenced.mounted)).flatMap(([mounted, listing]) =>
      ['.', ...Object.keys(listing)].map((file) => path.join(mounted, file)),
    ),
  ];
  const built = buildsOf(root).flatMap(({ build: { context, dockerfile } }) => [
    context,
    dockerfilePath(context, dockerfile),
  ]);
  const composeFiles = [files, ...files.layers].map(({ file }) => file);
  return [...composeFiles, ...variablesFrom, ...[...inCompose, ...built].map((file) => besideCompose(files, file))];
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return isRecord(value) ? value : {};
}

/** Returns the strings of a setting that is either a string or a list. */
function textsIn(value: unknown): string[] {
  return [value].flat().filter((one) => typeof one === 'string');
}
