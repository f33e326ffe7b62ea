/**
 * The input `replicas`, which a refresh sets to the counts that it finds. Pulumi shows two values only for an input, and the
 * observed state of a service with any secret is hidden as a whole.
 */
import { overlap } from '../../../../core/compose/yaml/paths';
import { isRecord, mapValues, ownValue } from '../../../../core/records';
import { secretPlaces } from '../../../../core/state/stack-encoding';
import { childPath, type PropertyPath } from '../../../../core/state/values';
import { type Fingerprint } from '../../../../core/swarm/releases/fingerprint';
import { type Diff, type PropertyChange } from '../../../protocol/resource';

/** By service. */
export type Replicas = Record<string, number>;

/** Returns the counts of the replicated services, without those that are unknown or secret. */
export function declaredReplicas(model: unknown, secretPaths: readonly PropertyPath[]): Replicas {
  const services = isRecord(model) && isRecord(model.services) ? model.services : {};
  const secrets = secretPlaces(new Set(secretPaths));
  const counts = Object.entries(services).flatMap(([name, service]) => {
    const { mode, replicas } = isRecord(service) && isRecord(service.deploy) ? service.deploy : {};
    const isSecret = secrets.some((place) => overlap(['services', name, 'deploy', 'replicas'], place));
    if (mode !== 'replicated' || typeof replicas !== 'number' || isSecret) return [];
    return [[name, replicas] as const];
  });
  return Object.fromEntries(counts);
}

export function observedReplicas(stored: Replicas, observed: Readonly<Record<string, Fingerprint>>): Replicas {
  return mapValues(stored, (count, service) => {
    const deploy: unknown = ownValue(observed, service)?.deploy;
    return isRecord(deploy) && deploy.replicas !== undefined ? Number(deploy.replicas) : count;
  });
}

/** Reports a drift of replicas at this input, where its two values differ. */
export function withReplicaDrift(changes: Diff['changes'], old: Replicas = {}, news: Replicas = {}): Diff['changes'] {
  const scaled = Object.keys(old).filter((service) => (ownValue(news, service) ?? old[service]) !== old[service]);
  const moved = Object.entries(changes).map(([path, change]): [PropertyPath, PropertyChange] => {
    const service = scaled.find((name) => path === `${childPath('observed', name)}.deploy.replicas`);
    return service === undefined ? [path, change] : [childPath('replicas', service), { kind: 'update' }];
  });
  return Object.fromEntries(moved);
}
