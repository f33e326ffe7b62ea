/** Warns of files with secrets of the environment that a build context includes. */
import * as path from 'node:path';
import { besideCompose } from '../../core/compose/files';
import { contextPaths, ignoreFileOf, patternFor } from '../../core/docker/build/build-context';
import { realPath, STATE_FOLDER } from '../../core/docker/build/withheld';
import { withFix } from '../../core/errors';
import { expandHome } from '../file/paths';
import { DEFAULT_KEY_FILE } from '../ssh';
import type { BuiltEnvironment } from './builds';
import { composeOf, type LoadCompose } from './files';

/** Returns one warning for each ignore file that lacks lines, however many images it is for. */
export function contextWarnings(environment: BuiltEnvironment, load: LoadCompose): string[] {
  const images = Object.entries(environment.images);
  if (images.length === 0) return [];
  const secrets = [...filesOfStacks(environment, load), ...keyFiles(environment)].map((file) =>
    realPath(path.resolve(process.cwd(), file)),
  );
  const byIgnoreFile = new Map<string, { names: string[]; places: string[] }>();
  for (const [name, { context, dockerfile = 'Dockerfile' }] of images) {
    const file = path.relative(process.cwd(), ignoreFileOf(context, dockerfile));
    const known = byIgnoreFile.get(file) ?? { names: [], places: includedAmong(secrets, context, dockerfile) };
    byIgnoreFile.set(file, { ...known, names: [...known.names, name] });
  }
  return [...byIgnoreFile]
    .filter(([, { places }]) => places.length > 0)
    .map(([file, { names, places }]) =>
      withFix(
        `image ${names.join(', ')}: the build context includes files with secrets, which may end up in the image`,
        `change those secrets if an image was built with them, and add to the end of ${file}:${places.map((place) => `\n    ${patternFor(place)}`).join('')}`,
      ),
    );
}

function includedAmong(files: readonly string[], context: string, dockerfile: string): string[] {
  const root = realPath(path.resolve(process.cwd(), context));
  const places = new Set(files.map((file) => path.relative(root, file)).filter((place) => !place.startsWith('../')));
  if (places.size === 0) return [];
  try {
    return contextPaths(context, dockerfile)
      .filter((place) => places.has(place))
      .sort();
  } catch {
    // An unreadable context is reported when the image is hashed.
    return [];
  }
}

/** Lists the files of `env_file`, `variablesFrom` and `secrets`. */
function filesOfStacks({ stacks, images, build }: BuiltEnvironment, load: LoadCompose): string[] {
  return Object.entries(stacks).flatMap(([stack, entry]) => {
    const read = composeOf(stack, entry, { load, images, builds: build !== undefined });
    if ('failure' in read) return [];
    const secrets = Object.values(read.parsed.model?.secrets ?? {}).flatMap(({ file }) => file ?? []);
    // `add` writes `variablesFrom: []` after encrypting the values of .env, but the file still has them in plain text.
    const unread = read.compose.variablesFrom?.length === 0 ? ['.env'] : [];
    return [...Object.keys(read.compose.envFiles), ...unread, ...secrets].map((file) =>
      besideCompose(read.compose, file),
    );
  });
}

/** Lists the private keys of logins and sites, and the passphrase of the state, which may be a link out of `.state`. */
function keyFiles({ ssh, nodes, https }: BuiltEnvironment): string[] {
  const logins = [ssh, ...nodes].flatMap((login) => [login, login.jumpHost]);
  const named = [...logins, ...Object.values(https?.sites ?? {})].map((owner) =>
    typeof owner === 'object' ? owner.privateKeyFile : undefined,
  );
  return [...named, DEFAULT_KEY_FILE, process.env.PULUMI_CONFIG_PASSPHRASE_FILE, `${STATE_FOLDER}/passphrase`].flatMap(
    // With an agent, the file may be the public half.
    (file = '') => (file === '' || file.endsWith('.pub') ? [] : expandHome(file)),
  );
}
