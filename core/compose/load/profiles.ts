/** Leaves out services whose `profiles` are all off. Source: Compose specification, 15-profiles.md. */
import { ownValue } from '../../records';
import type { Layer } from '../merge';
import { sourceKey } from '../merge/entry-keys';
import { without } from '../merge/remove';
import { itemsOf, leaf, toDocument } from '../merge/tree';
import { Cursor, present } from '../yaml/cursor';
import { keyOf, type Path } from '../yaml/source';
import type { Reading } from './reading';

/** Turns on all profiles. */
export const ALL_PROFILES = '*';

/** The variable in which docker compose takes the profiles, separated by commas. */
export const PROFILES_VARIABLE = 'COMPOSE_PROFILES';

/** The profiles of a stack's services. */
export interface Profiles {
  /** All profiles that services name. */
  declared: ReadonlySet<string>;
  /** The services that are left out, with their profiles. */
  off: ReadonlyMap<string, readonly string[]>;
}

/**
 * Removes the services that are off, and the configs and secrets that only they use, which then need no content.
 * @param chosen the profiles that are on. Default: those in the variable COMPOSE_PROFILES
 */
export function applyProfiles(
  layer: Layer,
  chosen: readonly string[] | undefined,
  reading: Reading,
): Layer & { profiles: Profiles } {
  const root = new Cursor(layer.source, [], layer.value);
  const services = root.at('services').records();
  const withProfiles: [string, string[]][] = [];
  for (const [name, service] of services) {
    const at = service.at('profiles');
    if (!at.present || !reading.isKnown(at)) continue;
    const profiles = present(at.items().map((item) => item.text()));
    if (profiles.length > 0) withProfiles.push([name, profiles]);
  }
  const active = new Set(withProfiles.length === 0 ? [] : (chosen ?? profilesOfVariable(root, reading)));
  const off = new Map(
    withProfiles.filter(
      ([, serviceProfiles]) => !active.has(ALL_PROFILES) && !serviceProfiles.some((profile) => active.has(profile)),
    ),
  );
  const profiles = { declared: new Set(withProfiles.flatMap(([, serviceProfiles]) => serviceProfiles)), off };
  if (off.size === 0) return { ...layer, profiles };
  if (off.size === root.at('services').entries().length) {
    const all = [...profiles.declared].join(', ');
    reading.failAt(
      root.at('services'),
      `no service is in an active profile; set profiles of the stack to one of ${all}`,
    );
  }
  // Paths of the configs and secrets of the services that are off, or of those that are on.
  const objectsOf = (isOff: boolean): Path[] =>
    services.filter(([name]) => off.has(name) === isOff).flatMap(([, service]) => filesOf(service));
  const needed = new Set(objectsOf(false).map(keyOf));
  const unused = objectsOf(true).filter((objectPath) => !needed.has(keyOf(objectPath)));
  const unusedKeys = new Set(unused.map(keyOf));
  layer.source.retractWhere((objectPath) => unusedKeys.has(keyOf(objectPath.slice(0, 2))));
  const removed = [...[...off.keys()].map((name) => ['services', name]), ...unused];
  return { ...toDocument(without(leaf(layer.source, [], layer.value), removed), [layer.source]), profiles };
}

/** Returns the profiles in COMPOSE_PROFILES. If that variable is unknown in this preview, so is the whole stack. */
function profilesOfVariable({ scope }: Cursor, reading: Reading): string[] {
  reading.isUnknown ||= [PROFILES_VARIABLE, ...(scope.origins.get(PROFILES_VARIABLE) ?? [])].some((name) =>
    reading.unknown.has(name),
  );
  return (ownValue(scope.variables, PROFILES_VARIABLE) ?? '').split(',').map((profile) => profile.trim());
}

/** Lists the paths of the configs and secrets that a service uses, such as `['secrets', 'token']`. */
function filesOf(service: Cursor): Path[] {
  return ['configs', 'secrets'].flatMap((section) => {
    const { source, path, value = null } = service.at(section);
    return present(itemsOf(leaf(source, path, value)).map(sourceKey)).map((name) => [section, name]);
  });
}
