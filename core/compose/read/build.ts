/** Reads the `build` key of services. */
import * as path from 'node:path';
import { DOCKERFILE } from '../../docker/build/build-context';
import { SECRET_ID, SECRET_ID_RULE } from '../../docker/build/image-source';
import { isRecord } from '../../records';
import { BUILD_KEYS, BUILD_SECRET_KEYS } from '../support/build';
import { compact, type Cursor } from '../yaml/cursor';
import { valueOfVariable } from './environment';
import { readHosts } from './hosts';
import { readPlatform } from './platform';

/** The settings for building an image. The keys are those of the compose file. */
export interface BuildModel {
  /** A folder, relative to that of the first compose file. */
  context: string;
  /** Relative to the context, or absolute. Default: Dockerfile. */
  dockerfile?: string;
  args: Record<string, string>;
  target?: string;
  network?: string;
  /** `name:address`. */
  extra_hosts: string[];
  pull?: true;
  /** Names of the stack's secrets, by their id in the Dockerfile. */
  secrets?: Record<string, string>;
  /** The `platform` of the service. */
  platform?: string;
}

/** A service to build. */
export interface ServiceBuild {
  service: string;
  /** The `build` key in the file, for problems. */
  at: Cursor;
  build: BuildModel;
  /** The `image` of the service; empty if it has none. */
  image: string;
}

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
  return compact<BuildModel>({
    context,
    dockerfile: dockerfile === DOCKERFILE ? undefined : dockerfile,
    args: long.at('args').textMap(valueOfVariable),
    target: long.at('target').text(),
    network: long.at('network').text(),
    extra_hosts: readHosts(long.at('extra_hosts')),
    pull: long.at('pull').flag() === true || undefined,
    secrets: readSecrets(long.at('secrets')),
  });
}

function readSecrets(secrets: Cursor): BuildModel['secrets'] {
  const entries = secrets.items().flatMap((item): [string, string][] => {
    const long = isRecord(item.value) ? item.support(BUILD_SECRET_KEYS) : undefined;
    const source = long ? long.checked(long.at('source').text(), 'source is missing') : item.text();
    if (source === undefined) return [];
    const id = long?.at('target').text() ?? source;
    if (!SECRET_ID.test(id)) item.report(SECRET_ID_RULE);
    return [[id, source]];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Lists the services to build. The compose file must have no problems. */
export function buildsOf(root: Cursor): ServiceBuild[] {
  return root
    .at('services')
    .entries()
    .flatMap(([service, entry]): ServiceBuild[] => {
      const at = entry.at('build');
      const build = readBuild(at);
      if (!build) return [];
      const platform = readPlatform(entry.at('platform'));
      return [
        { service, at, build: { ...build, ...(platform && { platform }) }, image: entry.at('image').text() ?? '' },
      ];
    });
}
