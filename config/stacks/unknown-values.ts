/**
 * Handles `{ fromEnvironment: NAME }` in a run that may lack the variable, such as `review`. If such a setting has no
 * value at all, it has the stand-in text `unknown` (../file/passed-values.ts). That text is no valid port or number, so
 * this file turns it into an unknown output, which the checks of compose files skip.
 */
import * as pulumi from '@pulumi/pulumi';
import { changedAt } from '../file/edit';
import type { Reference } from '../file/references';
import type { EnvironmentFile } from '../schema';
import { composeOf, type LoadCompose } from './files';

type Declared = Pick<EnvironmentFile, 'stacks' | 'images'>;

/** The keys of a service with `build` that decide which image it gets. */
const BUILD_KEYS = ['build', 'image', 'platform'];

/**
 * Replaces the stand-ins of a stack's variables and of the images of its services by unknown outputs. Two kinds keep
 * their stand-ins: values that a build uses, as the program needs a text to compute the image's tag; and secrets, as
 * one unknown secret would hide the changes of all others.
 */
export function withUnknownValues<File extends Declared>(
  file: File,
  unknown: readonly Reference[],
  load: LoadCompose,
): File {
  let changed: unknown = file;
  for (const { kind, keys } of unknown) {
    const [, stack = '', , name = ''] = keys;
    const isVariableOutsideBuilds = kind === 'variable' && !variablesOfBuilds(file, stack, load).includes(name);
    if (kind === 'image' || isVariableOutsideBuilds) changed = changedAt(changed, keys, pulumi.output(pulumi.unknown));
  }
  return changed as File;
}

/** Lists the variables that a stack's services with `build` use under {@link BUILD_KEYS}. */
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
