import * as path from 'node:path';
import { isRecord } from '../../records';
import { BUILD_KEYS } from '../support/build';
import { compact, type Cursor } from '../yaml/cursor';
import { valueOfVariable } from './environment';
import { readHosts } from './hosts';

/** The settings for building an image. The keys are those of the compose file. */
export interface BuildModel {
  /** A folder, relative to that of the first compose file. */
  context: string;
  /** Path inside the context. Default: Dockerfile. */
  dockerfile?: string;
  args: Record<string, string>;
  target?: string;
  network?: string;
  /** `name:address`. */
  extra_hosts: string[];
}

/** A service to build. */
export interface ServiceBuild {
  service: string;
  /** Place of `build` in the file. */
  at: Cursor;
  build: BuildModel;
  /** The `image` of the service; empty if it has none. */
  image: string;
}

const DOCKERFILE = 'Dockerfile';

/** Contexts other than folders: URLs, Git repositories and other services. */
const NO_FOLDER = /^(?:[a-z][a-z+-]*:|git@|github\.com\/)/i;

/** Returns the build settings of a service; undefined if it has none. */
export function readBuild(build: Cursor): BuildModel | undefined {
  if (!build.present) return undefined;
  const long = isRecord(build.value) ? build.support(BUILD_KEYS) : undefined;
  const folder = long ? long.at('context') : build;
  const context = folder.file() ?? '.';
  if (NO_FOLDER.test(folder.text() ?? ''))
    folder.report(`${folder.quoted} is not a folder; copy its files into one and use that`);
  if (!long) return { context, args: {}, extra_hosts: [] };
  const dockerfile = path.normalize(long.at('dockerfile').text() ?? DOCKERFILE);
  if (path.isAbsolute(dockerfile) || dockerfile.startsWith('..'))
    long.at('dockerfile').report('must be inside the context; move it there, or use a context that contains it');
  return compact<BuildModel>({
    context,
    dockerfile: dockerfile === DOCKERFILE ? undefined : dockerfile,
    args: long.at('args').textMap(valueOfVariable),
    target: long.at('target').text(),
    network: long.at('network').text(),
    extra_hosts: readHosts(long.at('extra_hosts')),
  });
}

/** Lists the services to build. The compose file must have no problems. */
export function buildsOf(root: Cursor): ServiceBuild[] {
  return root
    .at('services')
    .entries()
    .flatMap(([service, entry]): ServiceBuild[] => {
      const at = entry.at('build');
      const build = readBuild(at);
      return build ? [{ service, at, build, image: entry.at('image').text() ?? '' }] : [];
    });
}
