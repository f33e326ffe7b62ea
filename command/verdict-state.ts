/** Reads the state for a verdict. To decrypt it, Pulumi derives a key, which takes longer than all the rest. */
import { isRecord } from '../core/records';
import { type StoredResource, type ExportedState } from '../core/state/exported';
import { SIGNATURE_KEY } from '../core/state/values';
import { limitsOf } from '../operations/access/limits';
import { decryptedState, stateInFile } from './project/pulumi/state';
import { requireState } from './project/state/presence';
import type { NamedEnvironment } from './target';

/**
 * Returns the state as `pulumi stack export` does; its secrets stay encrypted if the verdict and the summary read none.
 * @param options `withLogins` also counts the logins for registries, which explain why a pull fails
 */
export function exportForVerdict(target: NamedEnvironment, { withLogins = false } = {}): ExportedState {
  requireState(target);
  const encrypted = stateInFile(target);
  const isEnough = encrypted?.deployment?.resources?.every((resource) => !hasNeededSecret(resource, withLogins));
  return encrypted && isEnough ? encrypted : decryptedState(target);
}

function hasNeededSecret({ type, inputs, outputs }: StoredResource, withLogins: boolean): boolean {
  const { name, model, portRules, registries, volumes }: Record<string, unknown> = { ...inputs };
  // `deployed` is one secret after a failure or a rollback, and only its value tells these apart.
  const { deployed }: Record<string, unknown> = { ...outputs };
  if (type === 'swarm:index:Stack' && isRecord(deployed) && SIGNATURE_KEY in deployed) return true;
  const read: Record<string, unknown> = {
    'pulumi:providers:swarm': inputs,
    'swarm:index:Node': inputs,
    'swarm:index:Stack': { name, model, portRules, ...limitsOf({ ...inputs }), ...(withLogins && { registries }) },
    // Only the names of the volumes are read.
    'swarm:index:Backup': isRecord(volumes) && SIGNATURE_KEY in volumes ? volumes : undefined,
    'pulumi:pulumi:Stack': accessOf(outputs),
  };
  // The variables of services are of no interest.
  return JSON.stringify([read[type]], (key, value: unknown) =>
    key === 'environment' && !isService(value) ? undefined : value,
  ).includes(SIGNATURE_KEY);
}

/** A service may have the name `environment` too. */
function isService(value: unknown): boolean {
  return typeof value === 'object' && value !== null && 'deploy' in value;
}

/** Returns the output `access.https`, or all of `access` if that is one secret. */
function accessOf({ access }: { access?: { https?: unknown } } = {}): unknown {
  return typeof access === 'object' && SIGNATURE_KEY in access ? access : access?.https;
}
