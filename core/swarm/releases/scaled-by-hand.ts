/** Warns when a release undoes a `docker service scale`. A preview can't show that without a refresh. */
import type { ServiceSpec } from '../../docker/types';
import { withFix } from '../../errors';
import type { Notice } from '../data/refusals';
import { replicasBeforeStop } from '../data/volumes/marks';
import { withoutUpdateStop } from '../services/stop-for-update';
import { reattached } from './detach';
import { currentRelease } from './history';
import { runningSpecsOf } from './touched';
import type { ReleaseObservation, WantedRelease } from './wanted';

/** Warns of each service whose number of replicas is neither that of its last release, nor that of the new one. */
export function describeUndoneScaling(
  wanted: WantedRelease,
  { swarm, history }: Pick<ReleaseObservation, 'swarm' | 'history'>,
): Notice[] {
  const running = runningSpecsOf(wanted, swarm);
  // No warning if no service has replicas, as that is how the command `off` leaves a stack.
  if (running.every((spec) => !replicasOf(spec))) return [];
  const notices: Notice[] = [];
  for (const { Name } of wanted.specs) {
    const [released, now, next] = [currentRelease(history)?.services ?? [], running, wanted.specs].map((specs) =>
      replicasOf(specs.find((spec) => spec.Name === Name)),
    );
    if (released === undefined || now === undefined || next === undefined) continue;
    if (now === released || now === next) continue;
    const change = `${Name}: replicas: ${now} => ${next} (was changed by hand)`;
    notices.push({ level: 'warn', text: withFix(change, `to keep ${now}, set deploy.replicas in the compose file`) });
  }
  return notices;
}

/**
 * Returns the number of replicas; for a service that an interrupted command has left stopped, the number before that
 * stop. Returns undefined for a global service and a job.
 */
function replicasOf(spec: ServiceSpec | undefined): number | undefined {
  if (!spec?.Mode.Replicated) return undefined;
  return replicasBeforeStop(spec) ?? withoutUpdateStop(reattached(spec)).Mode.Replicated?.Replicas;
}
