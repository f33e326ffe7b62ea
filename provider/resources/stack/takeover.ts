/**
 * Checks a stack that Pulumi is about to create, but that the swarm runs already, as after `docker stack deploy`. The
 * deployment takes its services over, and must not harm them unless the user agrees.
 */
import { digestOf } from '../../../core/compose/objects/kept';
import { mapValues } from '../../../core/records';
import { nameInStack } from '../../../core/swarm/specs';
import { stackHarms } from '../../../core/swarm/takeover/stacks';
import { readSwarmState, stackFilter } from '../../../operations/access/services';
import { isOnlyBegun } from '../../../operations/release/history';
import type { OperationContext } from '../../protocol/resource';
import { assertHarmless } from '../../run/outages/override';
import type { RunParts } from '../../run/run';
import type { StackInputs } from './state/properties';

/**
 * Returns true if the swarm already runs the stack, and logs which services are taken over.
 * @throws Error if the deployment would remove one of the running services, or stop its tasks
 */
export async function takeOverStack(
  run: RunParts<'access' | 'firstContact'>,
  { name, model, configs = {}, ...swarm }: StackInputs,
  context: OperationContext,
): Promise<boolean> {
  const { firstContact } = run;
  const services = await run.access.onManager(swarm, context, ({ api }) =>
    api.services(stackFilter(name), { signal: context.signal }),
  );
  if (services.length === 0 || !model) return false;
  // No check is needed for services that a killed or failed run of this environment has created.
  const isContinued =
    firstContact.isContinued(context.urn) ||
    (await run.access.onManager(swarm, context, (manager) => isOnlyBegun(manager, name, context)));
  if (!isContinued) {
    const running = await run.access.onManager(swarm, context, (manager) => readSwarmState(manager, context));
    const configDigests = mapValues(configs, (content) => digestOf(content));
    // `isOwn`: this environment has deployed the stack, and lost its state since. New names of secrets are no harm
    // then.
    const harms = stackHarms({ name, model, configDigests, isOwn: firstContact.isOwnSwarm }, running);
    assertHarmless(harms, `the stack ${name} was not changed`, context);
  }
  const existing = new Set(services.map(({ Spec }) => nameInStack(name, Spec)));
  const declared = Object.keys(model.services).sort();
  const phrases = [
    listed(
      'takes over',
      declared.filter((service) => existing.has(service)),
    ),
    listed(
      'creates',
      declared.filter((service) => !existing.has(service)),
    ),
  ];
  context.info(phrases.flat().join('; '));
  return true;
}

function listed(verb: string, services: readonly string[]): string[] {
  return services.length === 0 ? [] : [`${verb} service${services.length === 1 ? '' : 's'} ${services.join(', ')}`];
}
