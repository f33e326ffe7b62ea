/** Marks the values of stacks that CI would pass as unknown, as a stand-in may be no valid port or number. */
import * as pulumi from '@pulumi/pulumi';
import { changedAt } from '../file/edit';
import type { Reference } from '../file/references';
import type { EnvironmentFile } from '../schema';
import { composeOf, type LoadCompose } from './files';

type Declared = Pick<EnvironmentFile, 'stacks' | 'images'>;

/** The keys of a service with `build` that decide which image it gets. */
const BUILD_KEYS = ['build', 'image', 'platform'];

/**
 * Replaces the stand-ins of variables and images by unknown outputs. Builds keep their stand-ins, as the program computes
 * their tags; so do secrets, as one unknown secret would hide the changes of all others.
 */
export function withUnknownValues<File extends Declared>(
  file: File,
  unknown: readonly Reference[],
  load: LoadCompose,
): File {
  let changed: unknown = file;
  for (const { kind, keys } of unknown) {
    const [, stack = '', , name = ''] = keys;
    if (kind === 'image' || (kind === 'variable' && !variablesOfBuilds(file, stack, load).includes(name)))
      changed = changedAt(changed, keys, pulumi.output(pulumi.unknown));
  }
  return changed as File;
}

function variablesOfBuilds({ stacks, images }: Declared, stack: string, load: LoadCompose): string[] {
  const entry = stacks[stack];
  const read = entry && composeOf(stack, entry, { load, images });
  if (!read || 'failure' in read) return [];
  const { root } = read.parsed;
  const isBuilt = (service: string): boolean => root.at('services').at(service).at('build').present;
  return root.source.uses
    .filter(({ path: [section, , key] }) => section === 'services' && BUILD_KEYS.includes(String(key)))
    .filter(({ path: [, service] }) => isBuilt(String(service)))
    .flatMap(({ names }) => names);
}
