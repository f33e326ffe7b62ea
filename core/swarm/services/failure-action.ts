/**
 * Keeps swarm from rolling back a service with data by itself. With `failure_action: rollback`, swarm would start the
 * old image on files that the new one has changed, even after an interrupted run. So swarm is told to pause, a label
 * keeps the declared action, and the release decides whether the service goes back (../releases/changed-files.ts).
 */
import type { ServiceSpec } from '../../docker/types';
import { hasData } from '../specs';

const LABEL = 'pulumi-swarm.failure-action';

/** Returns the spec to send to swarm. Fingerprints leave the difference out, and it replaces no task. */
export function withSafeFailureAction(service: ServiceSpec): ServiceSpec {
  const spec = withDeclaredFailureAction(service);
  if (spec.UpdateConfig?.FailureAction !== 'rollback' || !hasData(spec)) return spec;
  return {
    ...spec,
    Labels: { ...spec.Labels, [LABEL]: 'rollback' },
    UpdateConfig: { ...spec.UpdateConfig, FailureAction: 'pause' },
  };
}

/** Undoes {@link withSafeFailureAction}. An action that somebody has set by hand since then stays. */
export function withDeclaredFailureAction(spec: ServiceSpec): ServiceSpec {
  const { [LABEL]: declared, ...Labels } = spec.Labels ?? {};
  if (declared === undefined) return spec;
  if (spec.UpdateConfig?.FailureAction !== 'pause') return { ...spec, Labels };
  return { ...spec, Labels, UpdateConfig: { ...spec.UpdateConfig, FailureAction: declared } };
}
