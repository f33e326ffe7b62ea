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
  /** All that services name. */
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
  const named = services.flatMap(([name, service]): [string, string[]][] => {
    const at = service.at('profiles');
    const profiles = at.present && reading.isKnown(at) ? present(at.items().map((item) => item.text())) : [];
    return profiles.length > 0 ? [[name, profiles]] : [];
  });
  const on = new Set(named.length === 0 ? [] : (chosen ?? profilesOfVariable(root, reading)));
  const off = new Map(named.filter(([, own]) => !on.has(ALL_PROFILES) && !own.some((profile) => on.has(profile))));
  const profiles = { declared: new Set(named.flatMap(([, own]) => own)), off };
  if (off.size === 0) return { ...layer, profiles };
  if (off.size === root.at('services').entries().length) {
    const all = [...profiles.declared].join(', ');
    reading.failAt(
      root.at('services'),
      `no service is in an active profile; set profiles of the stack to one of ${all}`,
    );
  }
  const objectsOf = (isOff: boolean): Path[] =>
    services.filter(([name]) => off.has(name) === isOff).flatMap(([, service]) => filesOf(service));
  const needed = new Set(objectsOf(false).map(keyOf));
  const unused = objectsOf(true).filter((place) => !needed.has(keyOf(place)));
  const unusedKeys = new Set(unused.map(keyOf));
  layer.source.retractWhere((place) => unusedKeys.has(keyOf(place.slice(0, 2))));
  const removed = [...[...off.keys()].map((name) => ['services', name]), ...unused];
  return { ...toDocument(without(leaf(layer.source, [], layer.value), removed), [layer.source]), profiles };
}

function profilesOfVariable({ scope }: Cursor, reading: Reading): string[] {
  reading.isUnknown ||= [PROFILES_VARIABLE, ...(scope.origins.get(PROFILES_VARIABLE) ?? [])].some((name) =>
    reading.unknown.has(name),
  );
  return (ownValue(scope.variables, PROFILES_VARIABLE) ?? '').split(',').map((profile) => profile.trim());
}

/** Lists the places of the configs and secrets that a service uses. */
function filesOf(service: Cursor): Path[] {
  return ['configs', 'secrets'].flatMap((section) => {
    const { source, path, value = null } = service.at(section);
    return present(itemsOf(leaf(source, path, value)).map(sourceKey)).map((name) => [section, name]);
  });
}
