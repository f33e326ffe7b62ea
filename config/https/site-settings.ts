/** What the sites of an environment and those of an application have in common: a generated stack, and its place among the others. */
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

export interface DeclaredSites<File, Settings extends SiteSettings = SiteSettings> {
  /** With the generated stack. */
  environment: File;
  /** Also returns the generated compose file. */
  load: LoadCompose;
  /** Undefined if no stack is generated. */
  https?: Settings;
  problems: Problem[];
  warnings: Problem[];
}

/** Stands for the path of a generated compose file, also in messages. */
const GENERATED = '(generated from https)';

/** Its gateways join the networks of other stacks, so it is deployed after these and removed before them. */
export function generatedStack(secrets: StackEntry['secrets']): StackEntry {
  return { ...stackSchema.parse({ compose: GENERATED }), secrets };
}

/** @param text the compose file of the generated stack */
export function withGeneratedFile(load: LoadCompose, text: string): LoadCompose {
  return (places) => (places === GENERATED ? { files: { text, file: GENERATED, layers: [] } } : load(places));
}

/** @param load the result of {@link withGeneratedFile} */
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
  const closed = sites.filter(({ maintenance }) => maintenance !== undefined);
  return {
    names: sites.flatMap(({ names }) => names).filter((name) => !hasStandIn(name)),
    served: servedUrls(sites, models, clientPort),
    stacksInMaintenance: [...servedUrls(closed, models).keys()],
  };
}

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
  const places = parsed.dependents(given.map(({ name }) => name));
  return places.some(([section = 'networks', , key = 'name']) => section === 'networks' && key === 'name');
}
