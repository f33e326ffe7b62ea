/**
 * For the pull request comment of `review`: turns the changed properties of a Stack resource into their effects on its
 * services. For example, `model.services.web.image` becomes "**New tasks** for `web` in stack `shop`".
 */
import { effectOf } from '../../core/compose/diff';
import { hasSchedule, uses } from '../../core/compose/diff/describe';
import { isRecord } from '../../core/records';
import { stackEncoding } from '../../core/state/stack-encoding';
import { type PropertyChange } from '../../provider/protocol/resource';
import { keysOf } from './changes';
import { md } from './markdown';
import { type ResourceChange } from './plan';

const LINES = {
  replacesService: (names, stack) => md`**Deleted and created again**: ${names} in stack ${stack}`,
  restartsTasks: (names, stack) => md`**New tasks** for ${names} in stack ${stack}`,
  replacesNetwork: (names, stack) => md`**Paused while a network is replaced**: ${names} in stack ${stack}`,
  moves: (names, stack) => md`**Tasks may move**: ${names} in stack ${stack}`,
  scaled: (names, stack) => md`**Scaled**: ${names} in stack ${stack}`,
  nextRun: (names, stack) => md`**Changed from their next run on**: ${names} in stack ${stack}`,
  add: (names, stack) => md`**New services** in stack ${stack}: ${names}`,
  delete: (names, stack) => md`**Removed services** of stack ${stack}: ${names}`,
  pull: (_, stack) => md`**Tags are looked up again** in stack ${stack}; services with a newer image get new tasks`,
  rebalance: (_, stack) => md`**Tasks are rebalanced** in stack ${stack}`,
  volumes: (_, stack) => md`**Policies of volumes change** in stack ${stack}; that restarts no task`,
  other: (paths, stack) => md`**Other changes** in stack ${stack}: ${paths}`,
} satisfies Record<string, (names: string[], stack: string) => string>;

type ServiceEffect = readonly [keyof typeof LINES, names: readonly string[]];

/** Returns lines of Markdown that account for every changed property of a stack. */
export function serviceLines({ resource, diff }: ResourceChange): string[] {
  const { model } = stackEncoding.decode({ model: resource.inputs.model });
  const services = isRecord(model) && isRecord(model.services) ? model.services : {};
  const effects = Object.entries(diff).map(([path, { kind }]): ServiceEffect => {
    const [input] = keysOf(path);
    if (input === 'pull' || input === 'rebalance' || input === 'volumes') return [input, [path]];
    // The input `model` is the parsed compose file. `configs` and `secrets` have the same keys as its sections.
    const composePath = path.replace(/^model\./, '');
    const isOfCompose = composePath !== path || input === 'configs' || input === 'secrets';
    const effect = isOfCompose ? effectAt(keysOf(composePath), kind, services) : undefined;
    return effect ?? ['other', [composePath]];
  });
  return Object.entries(LINES).flatMap(([effect, line]) => {
    const names = new Set(effects.flatMap(([one, affected]) => (one === effect ? affected : [])));
    return names.size === 0 ? [] : [line([...names].sort(), resource.name)];
  });
}

/**
 * Returns the effect of one change, with the services that it affects; undefined if it belongs under "Other changes".
 * @param keys a path in the compose file, such as `['services', 'web', 'image']`
 */
function effectAt(
  keys: string[],
  kind: PropertyChange['kind'],
  services: Record<string, unknown>,
): ServiceEffect | undefined {
  const [section = '', name, ...inside] = keys;
  if (name === undefined) return undefined;
  const effect = effectOf({ keys, kind });
  // A changed network, volume, config or secret affects the services that use it.
  if (section !== 'services') {
    const users = Object.entries(services).filter(([, service]) => uses(service, section, name));
    return effect !== 'inPlace' && users.length > 0 ? [effect, users.map(([user]) => user)] : undefined;
  }
  // A whole service is added or deleted.
  if (inside.length === 0) return kind === 'update' ? undefined : [kind, [name]];
  if (effect !== 'replacesService' && hasSchedule(services[name])) return ['nextRun', [name]];
  if (inside.join('.') === 'deploy.replicas') return ['scaled', [name]];
  return effect === 'inPlace' ? undefined : [effect, [name]];
}
