/** Reads the compose files of a stack, with the settings that the environment file has for it. */
import { type Read, readBytes, readText } from '../../core/read-text';
import { loadComposeFiles, loadEnvFiles } from '../../core/swarm/compose/files';
import type { ComposeFile } from '../../core/swarm/compose/parse';
import type { EnvironmentFile } from '../schema';
import { knownBeforeBuild } from './stack-images';

/** Reads the compose files at the given places. */
export type LoadCompose = (places: string | readonly string[]) => ReturnType<typeof loadComposeFiles>;

/** Returns a function that reads each compose file only once, however many parts of the program need it. */
export function composeLoader(): LoadCompose {
  const known = new Map<string, Read>();
  const readOnce = (file: string): Read => {
    const read = known.get(file) ?? readText(file);
    known.set(file, read);
    return read;
  };
  return (places) => loadComposeFiles(places, readOnce);
}

/** Combines the compose files of a stack with its settings. Images that are still to be built have a repository but no tag. */
export function composeOf(
  stack: string,
  entry: EnvironmentFile['stacks'][string],
  { load, images, builds }: { load: LoadCompose; images: EnvironmentFile['images']; builds: boolean },
): { compose: Required<Omit<ComposeFile, 'given'>>; passedOver: string[] } | { failure: string } {
  const loaded = load(entry.compose);
  if ('failure' in loaded) return loaded;
  const overridesPlace = overridesPlaceOf(stack);
  const known = { ...loaded.files, ...knownBeforeBuild(entry, images), overridesPlace, stack, builds };
  return { compose: { ...known, envFiles: loadEnvFiles(known, readBytes) }, passedOver: loaded.passedOver ?? [] };
}

/** Returns the place of a stack's overrides in the environment file. */
export function overridesPlaceOf(stack: string): string {
  return `stacks.${stack}.services`;
}
