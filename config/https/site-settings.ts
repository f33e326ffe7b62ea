/**
 * Helpers for the stack that is generated from `https.sites`, for an environment (index.ts) and for an application
 * (application.ts). That stack has no compose file on disk, so a wrapper around the compose loader returns its text.
 */
import type { Site } from '../../core/https/sites';
import type { Problem } from '../../core/problem';
import { hasStandIn } from '../../core/stand-ins';
import type { EnvironmentFile } from '../schema';
import { stack as stackSchema, type StackEntry } from '../schema/stack';
import { composeOf, type LoadCompose, type StackCompose } from '../stacks/files';
import { type Model, type Models, servedUrls } from './routes';

export interface SiteSettings {
  /** Name of the generated stack with the routes. */
  stack: string;
  /** All names of the sites, except for outputs. */
  names: string[];
  /** True if a site uses Let's Encrypt. */
  usesLetsEncrypt: boolean;
  /** By stack and service, the URLs that the service is behind. */
  served: ReadonlyMap<string, Record<string, string[]>>;
  /** Names of the stacks behind the sites that are in maintenance. */
  stacksInMaintenance: string[];
}

/** The result of reading the sites of an environment or an application. */
export interface DeclaredSites<File, Settings extends SiteSettings = SiteSettings> {
  /** The settings, with the generated stack among `stacks`. */
  environment: File;
  /** A loader that also returns the generated compose file. */
  load: LoadCompose;
  /** Undefined if no stack is generated. */
  https?: Settings;
  problems: Problem[];
  warnings: Problem[];
}

/** Stands for the path of a generated compose file, also in messages. */
const GENERATED = '(generated from https)';

/**
 * Returns the entry of the generated stack for `stacks`. It needs no `dependsOn`: its gateways join the networks of
 * other stacks, which makes it wait for those stacks (../stacks/network-dependencies.ts).
 */
export function generatedStack(secrets: StackEntry['secrets']): StackEntry {
  return { ...stackSchema.parse({ compose: GENERATED }), secrets };
}

/** Returns a loader that answers with `text` for the generated stack, and loads all other compose files as before. */
export function withGeneratedFile(load: LoadCompose, text: string): LoadCompose {
  return (paths) => (paths === GENERATED ? { files: { text, file: GENERATED, layers: [] } } : load(paths));
}

/**
 * Returns the compose file of the generated stack.
 * @param load the result of {@link withGeneratedFile}
 */
export function generatedText(load: LoadCompose): string {
  const loaded = load(GENERATED);
  if ('failure' in loaded) throw new Error(loaded.failure);
  return loaded.files.text;
}

export function describeSites(
  sites: readonly Site[],
  models: Models,
  clientPort: number | undefined,
): Pick<SiteSettings, 'names' | 'served' | 'stacksInMaintenance'> {
  const inMaintenance = sites.filter(({ maintenance }) => maintenance !== undefined);
  return {
    names: sites.flatMap(({ names }) => names).filter((name) => !hasStandIn(name)),
    served: servedUrls(sites, models, clientPort),
    stacksInMaintenance: [...servedUrls(inMaintenance, models).keys()],
  };
}

/** Parses the compose file of each stack, so that sites can look up their services. */
export function modelsOf({ stacks, images }: Pick<EnvironmentFile, 'stacks' | 'images'>, load: LoadCompose): Models {
  return new Map(
    Object.entries(stacks).map(([name, entry]): [string, Model] => {
      const read = composeOf(name, entry, { load, images });
      if ('failure' in read || !read.parsed.model) return [name, 'invalid'];
      return [name, read.parsed.isUnknown || hasUnknownNetworks(read) ? 'unknown' : read.parsed.model];
    }),
  );
}

/** True if outputs in a compose object decide which networks the proxies would have to join. */
function hasUnknownNetworks({ compose: { given = [] }, parsed }: StackCompose): boolean {
  const paths = parsed.dependents(given.map(({ name }) => name));
  // A path matches if it is `networks.<key>.name`, or a parent of that such as `networks`.
  return paths.some(([section = 'networks', , key = 'name']) => section === 'networks' && key === 'name');
}
