/** Refuses builds that would put a file with secrets into an image, or send a private key to a builder. */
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
  const byIgnoreFile = new Map<string, { names: string[]; places: string[] }>();
  for (const [name, { context, dockerfile = 'Dockerfile' }] of images) {
    const places = leakedFiles(secrets, context, dockerfile);
    if (places.length === 0) continue;
    const file = path.relative(process.cwd(), ignoreFileOf(context, dockerfile));
    const known = byIgnoreFile.get(file) ?? { names: [], places: [] };
    byIgnoreFile.set(file, { names: [...known.names, name], places: [...new Set([...known.places, ...places])] });
  }
  return [...byIgnoreFile].map(([file, { names, places }]) => {
    const lines = places.sort().map(patternFor);
    return withFix(
      `image ${names.join(', ')}: its build would get files with secrets`,
      `add to the end of ${file}:${lines.map((line) => `\n    ${line}`).join('')}`,
      `if an image was built with them, change those secrets; if it needs a file, write its line as !${lines[0]}`,
    );
  });
}

/** Lists the secret files that a Dockerfile copies, and the keys in its context, unless the ignore file asks for them. */
function leakedFiles({ ofStacks, keys }: SecretFiles, context: string, dockerfile: string): string[] {
  const root = realPath(path.resolve(process.cwd(), context));
  try {
    const rules = new IgnoreRules(readRules(context, dockerfile));
    const isCopied = copiedBy(requireText(dockerfilePath(context, dockerfile)));
    return contextPaths(context, dockerfile).filter((place) => {
      const file = `${root}/${place}`;
      const isSecret = ofStacks.has(file) || (isOwnDotenv(place) && isRegularFile(file));
      return (keys.has(file) || (isSecret && isCopied(place))) && !rules.asksFor(place);
    });
  } catch {
    // An unreadable context is reported when the image is hashed.
    return [];
  }
}

/** Some npm packages come with a `.env`. */
function isOwnDotenv(place: string): boolean {
  return /(?:^|\/)\.env$/.test(place) && !place.split('/').includes('node_modules');
}

/** Returns a test for the paths of a context. A source with a variable may be any path. */
function copiedBy(dockerfile: string): (place: string) => boolean {
  const sources = copiesOf(dockerfile).map(({ source }) => path.posix.join('.', source).replace(/\/$/, ''));
  if (sources.some((source) => source === '.' || source.includes('$'))) return () => true;
  const copied = new IgnoreRules(sources.join('\n'));
  return (place) => copied.ignores(place);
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
