/** Finds the changes that somebody has made to a service by hand. Some of them keep it from working as declared. */
import { type ApiService, type ServiceSpec } from '../../core/docker/types';
import { portName } from '../../core/hosts/published-ports';
import { replicasBeforeStop, withPlacement } from '../../core/swarm/data/volumes/marks';
import { differencesFrom, type ReleasedService } from '../../core/swarm/releases/differences';
import { NOWHERE } from '../services/stop';
import { type DeclaredService } from './declared';

/** These fields become part of the service's health. */
interface HandChanges {
  problems: string[];
  state?: 'stopped' | 'unpublished';
  /** The declared number of replicas, if the service has another number. */
  declared?: number;
  /** The other settings that differ from its release, by their keys in a compose file. */
  changed?: string[];
}

/**
 * Three changes are problems: fewer replicas than declared, a stop by a constraint that no node meets, and a declared
 * port that isn't published. Any other difference is only listed, in `declared` or `changed`.
 */
export function handChanges(declared: DeclaredService, { Spec }: ApiService): HandChanges {
  // A stop for a move or restore of volumes is no change by hand. workloads/services.ts reports it.
  if (replicasBeforeStop(Spec) !== undefined) return { problems: [] };
  const { replicas, ports = [], released } = declared;
  const scaled = Spec.Mode.Replicated?.Replicas;
  const isScaled = replicas !== undefined && scaled !== undefined && scaled !== replicas;
  const isScaledDown = isScaled && scaled < replicas;
  const isStopped = Spec.TaskTemplate.Placement?.Constraints?.includes(NOWHERE) ?? false;
  const unpublished = ports.filter(
    ({ target, published, protocol }) =>
      !Spec.EndpointSpec?.Ports?.some(
        ({ TargetPort, PublishedPort, Protocol }) =>
          TargetPort === target && Protocol === protocol && (!published || PublishedPort === published),
      ),
  );
  const problems = [
    ...(isScaledDown ? [`was scaled to ${scaled}, but is declared with ${replicas}`] : []),
    ...(isStopped ? ['was stopped'] : []),
    ...(unpublished.length > 0 ? [`no longer publishes port ${unpublished.map(portName).join(', ')}`] : []),
  ];
  const state = isScaledDown || isStopped ? 'stopped' : 'unpublished';
  const changed = released ? changedKeys(released, Spec) : [];
  return {
    ...(isScaled && { declared: replicas }),
    ...(changed.length > 0 && { changed }),
    ...(problems.length > 0 && { state }),
    problems,
  };
}

/** Leaves out a stop and the number of replicas, which have findings of their own. */
function changedKeys(released: ReleasedService, running: ServiceSpec): string[] {
  const Constraints = running.TaskTemplate.Placement?.Constraints?.filter((one) => one !== NOWHERE);
  const keys = differencesFrom(released, withPlacement(running, { Constraints }));
  return running.Mode.Replicated ? keys.filter((key) => key !== 'deploy.replicas') : keys;
}
