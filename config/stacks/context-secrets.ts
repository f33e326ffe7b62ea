/**
 * Refuses a build that would put a file with secrets into an image, or send a private key to a builder.
 *
 * A secret file of a stack, such as `.env`, counts only if the Dockerfile copies it. A private key counts as soon as it
 * is in the build context. A line such as `!.env` in the ignore file allows the file.
 */
import * as path from 'node:path';
import { besideCompose } from '../../core/compose/files';
import {
  contextPaths,
  dockerfilePath,
  ignoreFileOf,
  patternFor,
  readRules,
} from '../../core/docker/build/build-context';
import { copiesOf } from '../../core/docker/build/dockerfile';
import { IgnoreRules } from '../../core/docker/build/ignore-file';
import { realPath } from '../../core/docker/build/withheld';
import { withFix } from '../../core/errors';
import { isRegularFile, requireText } from '../../core/read-text';
import { STATE_FOLDER } from '../../core/state-folder';
import { expandHome } from '../file/paths';
import { DEFAULT_KEY_FILE } from '../ssh';
import type { BuiltEnvironment } from './builds';
import { composeOf, type LoadCompose } from './files';

/** The files that an environment names as secret, by their real paths. */
interface SecretFiles {
  ofStacks: ReadonlySet<string>;
  keys: ReadonlySet<string>;
}

interface WithKeyFile {
  privateKeyFile?: string;
  jumpHost?: WithKeyFile;
}

/** The settings that may name the file of a private key. */
export interface KeySettings {
  ssh: WithKeyFile;
  nodes: readonly (WithKeyFile & { name: string })[];
  https?: { sites?: Record<string, string | WithKeyFile> };
}

/** Returns one problem for each ignore file that lacks lines, however many images it is for. */
export function contextProblems(environment: BuiltEnvironment & KeySettings, load: LoadCompose): string[] {
  const images = Object.entries(environment.images);
  if (images.length === 0) return [];
  const secrets = { ofStacks: realPaths(filesOfStacks(environment, load)), keys: realPaths(keyFiles(environment)) };
  const byIgnoreFile = new Map<string, { names: string[]; leaked: string[] }>();
  for (const [name, { context, dockerfile = 'Dockerfile' }] of images) {
    const leaked = leakedFiles(secrets, context, dockerfile);
    if (leaked.length === 0) continue;
    const file = path.relative(process.cwd(), ignoreFileOf(context, dockerfile));
    const earlier = byIgnoreFile.get(file) ?? { names: [], leaked: [] };
    byIgnoreFile.set(file, { names: [...earlier.names, name], leaked: [...new Set([...earlier.leaked, ...leaked])] });
  }
  return [...byIgnoreFile].map(([file, { names, leaked }]) => {
    const lines = leaked.sort().map(patternFor);
    return withFix(
      `image ${names.join(', ')}: its build would get files with secrets`,
      `add to the end of ${file}:${lines.map((line) => `\n    ${line}`).join('')}`,
      `if an image was built with them, change those secrets; if it needs a file, write its line as !${lines[0]}`,
    );
  });
}

/** Lists the secret files that a Dockerfile copies, and the keys in its context, unless the ignore file allows them. */
function leakedFiles({ ofStacks, keys }: SecretFiles, context: string, dockerfile: string): string[] {
  const root = realPath(path.resolve(process.cwd(), context));
  try {
    const rules = new IgnoreRules(readRules(context, dockerfile));
    const isCopied = copiedBy(requireText(dockerfilePath(context, dockerfile)));
    return contextPaths(context, dockerfile).filter((contextPath) => {
      const file = `${root}/${contextPath}`;
      const isSecret = ofStacks.has(file) || (isProjectDotenv(contextPath) && isRegularFile(file));
      const wouldLeak = keys.has(file) || (isSecret && isCopied(contextPath));
      return wouldLeak && !rules.asksFor(contextPath);
    });
  } catch {
    // An unreadable context is reported when the image is hashed.
    return [];
  }
}

/** True for a file `.env` outside of node_modules. Some npm packages come with one, which is no secret of the user. */
function isProjectDotenv(contextPath: string): boolean {
  return /(?:^|\/)\.env$/.test(contextPath) && !contextPath.split('/').includes('node_modules');
}

/**
 * Returns a function that is true for the paths of a context that the Dockerfile copies. If a source has a variable,
 * every path counts as copied.
 */
function copiedBy(dockerfile: string): (contextPath: string) => boolean {
  const sources = copiesOf(dockerfile).map(({ source }) => path.posix.join('.', source).replace(/\/$/, ''));
  if (sources.some((source) => source === '.' || source.includes('$'))) return () => true;
  // The matcher of ignore files is used here only to match paths against the sources.
  const copied = new IgnoreRules(sources.join('\n'));
  return (contextPath) => copied.ignores(contextPath);
}

function realPaths(files: readonly string[]): Set<string> {
  return new Set(files.map((file) => realPath(path.resolve(process.cwd(), file))));
}

/** Lists the files of `env_file`, `variablesFrom` and `secrets`. */
function filesOfStacks({ stacks, images }: BuiltEnvironment, load: LoadCompose): string[] {
  return Object.entries(stacks).flatMap(([stack, entry]) => {
    const read = composeOf(stack, entry, { load, images });
    if ('failure' in read) return [];
    const secrets = Object.values(read.parsed.model?.secrets ?? {}).flatMap(({ file }) => file ?? []);
    return [...Object.keys(read.compose.envFiles), ...secrets].map((file) => besideCompose(read.compose, file));
  });
}

/** Lists the private keys of logins and sites, and the passphrase of the state, which may be a link out of `.state`. */
function keyFiles({ ssh, nodes, https }: KeySettings): string[] {
  const logins = [ssh, ...nodes].flatMap((login) => [login, login.jumpHost]);
  const named = [...logins, ...Object.values(https?.sites ?? {})].map((owner) =>
    typeof owner === 'object' ? owner.privateKeyFile : undefined,
  );
  return [...named, DEFAULT_KEY_FILE, process.env.PULUMI_CONFIG_PASSPHRASE_FILE, `${STATE_FOLDER}/passphrase`].flatMap(
    // With an agent, the file may be the public half.
    (file = '') => (file === '' || file.endsWith('.pub') ? [] : expandHome(file)),
  );
}
