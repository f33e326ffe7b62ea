/**
 * Lets Pulumi's diff show a service that was scaled by hand with both counts, such as `replicas.web: 5 => 2`.
 *
 * Drift is normally found in the output `observed`. But Pulumi shows two values only for an input, and a service with
 * any secret is hidden in `observed` as a whole. So a stack has the extra input `replicas`: `check` sets it to the
 * declared counts, and a refresh changes the stored input to the counts that it finds.
 */
import { overlap } from '../../../../core/compose/yaml/paths';
import { isRecord, mapValues, ownValue } from '../../../../core/records';
import { secretPathsInModel } from '../../../../core/state/stack-encoding';
import { childPath, type PropertyPath } from '../../../../core/state/values';
import { type Fingerprint } from '../../../../core/swarm/releases/fingerprint';
import { type Diff, type PropertyChange } from '../../../protocol/resource';

/** Numbers of replicas, by the service's name in the compose file. */
export type Replicas = Record<string, number>;

/** Returns the counts of the replicated services, without those that are unknown or secret. */
export function declaredReplicas(model: unknown, secretPaths: readonly PropertyPath[]): Replicas {
  const services = isRecord(model) && isRecord(model.services) ? model.services : {};
  const secrets = secretPathsInModel(new Set(secretPaths));
  const counts = Object.entries(services).flatMap(([name, service]) => {
    const { mode, replicas } = isRecord(service) && isRecord(service.deploy) ? service.deploy : {};
    const isSecret = secrets.some((secretPath) => overlap(['services', name, 'deploy', 'replicas'], secretPath));
    if (mode !== 'replicated' || typeof replicas !== 'number' || isSecret) return [];
    return [[name, replicas] as const];
  });
  return Object.fromEntries(counts);
}

/** Returns the stored counts, updated with those that a refresh has observed. */
export function observedReplicas(stored: Replicas, observed: Readonly<Record<string, Fingerprint>>): Replicas {
  return mapValues(stored, (count, service) => {
    const deploy: unknown = ownValue(observed, service)?.deploy;
    return isRecord(deploy) && deploy.replicas !== undefined ? Number(deploy.replicas) : count;
  });
}

/**
 * Moves each change at `observed.web.deploy.replicas` to `replicas.web`, if the old and the new count there differ.
 * Other changes stay as they are.
 */
export function withReplicaDrift(changes: Diff['changes'], old: Replicas = {}, news: Replicas = {}): Diff['changes'] {
  const scaled = Object.keys(old).filter((service) => (ownValue(news, service) ?? old[service]) !== old[service]);
  const moved = Object.entries(changes).map(([path, change]): [PropertyPath, PropertyChange] => {
    const service = scaled.find((name) => path === `${childPath('observed', name)}.deploy.replicas`);
    return service === undefined ? [path, change] : [childPath('replicas', service), { kind: 'update' }];
  });
  return Object.fromEntries(moved);
}
