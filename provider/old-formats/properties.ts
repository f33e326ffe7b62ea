/** Turns the properties that a release up to 0.5.0 has stored into today's. */
import type { ServiceModel } from '../../core/compose/model';
import { mapValues } from '../../core/records';
import { type PropertyMap } from '../../core/state/values';
import type { DataEntry } from '../../core/swarm/data/record';
import { policyOf } from '../../core/swarm/data/volumes/local';
import { outlineOf } from '../../core/swarm/data/volumes/outline';
import { withComposeKeys } from '../../core/swarm/releases/fingerprint';
import type { StackInputs, StackOutputs } from '../resources/stack/state/properties';

interface Properties<Inputs = PropertyMap, Outputs = PropertyMap> {
  inputs: Inputs;
  outputs: Outputs;
}

/** Releases up to 0.3.0 stored no record of a stack's data. */
type OldStack = Properties<StackInputs, Omit<StackOutputs, 'data'> & { data?: string }>;

/**
 * Upgrades the inputs and outputs of one resource. Upgraded properties may come here again, and then stay as they are:
 * a refresh stores them without the new format number.
 */
export function upgradeProperties(type: string, stored: Properties): Properties {
  if (type === 'swarm:index:Stack') return upgradeStack(stored as unknown as OldStack) as unknown as Properties;
  // The first releases stored no output `answers`: they failed if Docker didn't answer, so a stored engine has
  // answered.
  if (type === 'swarm:index:Engine') return { ...stored, outputs: { answers: true, ...stored.outputs } };
  return stored;
}

function upgradeStack({ inputs, outputs }: OldStack): Properties<StackInputs, StackOutputs> {
  const { model, stableHostnames } = inputs;
  const { deployed, observed, data = JSON.stringify(assumedEntries({ inputs, outputs })) } = outputs;
  return {
    inputs:
      model && stableHostnames
        ? { ...inputs, model: { ...model, services: mapValues(model.services, withoutAddedNames) } }
        : inputs,
    outputs: {
      ...outputs,
      data,
      // Fingerprints had group_add, dns_opt and security_opt under their names in the Engine API.
      deployed: mapValues(deployed, withComposeKeys),
      ...(observed && { observed: mapValues(observed, withComposeKeys) }),
    },
  };
}

/**
 * Removes the names that 0.5.0 added to the model (the parsed compose file) with `stableHostnames`: a generated host
 * name such as `db-{{.Task.Slot}}`, and the entry `db:127.0.0.1` in `extra_hosts`. Today a deployment adds host names,
 * and the model has none, so they would look like a change.
 *
 * A host name that equals the service's name, such as `db`, stays in the model. The next run then sees a change, and
 * replaces those tasks. That is wanted: Docker's DNS also resolves such a name to the task's address, which clients
 * keep after the task has ended.
 */
function withoutAddedNames(service: ServiceModel, name: string): ServiceModel {
  const { hostname, ...unnamed } = service;
  // 0.5.0 cut the name at 37 characters: with a dash and a node's id of 25 as the slot, that is DNS's limit of 63.
  const base = name.replaceAll(/[_.]/g, '-').slice(0, 37);
  const isAdded = hostname !== name && [base, `${base}-{{.Task.Slot}}`].includes(hostname ?? '');
  const extra_hosts = service.extra_hosts.filter((entry) => entry !== `${name}:127.0.0.1`);
  return { ...(isAdded ? unnamed : service), extra_hosts };
}

/**
 * Makes the record of data for a stack that has none. Each running, replicated service is taken to have data in the
 * local volumes that it writes to, except disposable ones. On which nodes is unknown, so that list is empty.
 */
function assumedEntries({ inputs: { name, model, volumes }, outputs: { deployed } }: OldStack): DataEntry[] {
  return Object.entries(outlineOf(name, model) ?? {}).flatMap(([key, { mounts = [] }]) => {
    const service = model?.services[key];
    if (!Object.hasOwn(deployed, key)) return [];
    if (service?.deploy.mode !== 'replicated' || service.deploy.replicas === 0) return [];
    const isWritten = (path: string): boolean =>
      service.volumes.some(({ target, read_only }) => target === path && !read_only);
    return mounts
      .filter(
        ({ volume, target, hasDevice }) =>
          !hasDevice && isWritten(target) && policyOf(volume, volumes) !== 'disposable',
      )
      .map(({ volume, target }): DataEntry => ({
        kind: 'volume',
        source: volume,
        service: `${name}_${key}`,
        path: target,
        image: service.image,
        nodes: [],
      }));
  });
}
