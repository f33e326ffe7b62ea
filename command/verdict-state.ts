/**
 * Reads Pulumi's state for the health check (the verdict) of `status` and `up`. To decrypt a state, Pulumi derives a
 * key, which takes longer than the whole check. So the state's file is read directly, unless a property that the check
 * or the summary of `up` reads is a secret.
 */
import { isRecord } from '../core/records';
import { type StoredResource, type ExportedState } from '../core/state/exported';
import { SIGNATURE_KEY } from '../core/state/values';
import { limitsOf } from '../operations/access/limits';
import { decryptedState, stateInFile } from './project/pulumi/state';
import { requireState } from './project/state/presence';
import type { NamedEnvironment } from './target';

interface VerdictStateOptions {
  /** True if the caller also needs the logins for registries, which explain why a pull fails. Default: false. */
  withLogins?: boolean;
  /** Resources with their secrets, from an earlier export, that haven't changed since. Default: none. */
  decrypted?: readonly StoredResource[];
}

/** Returns the state as `pulumi stack export` does, but its secrets stay encrypted if none of them is needed. */
export function exportForVerdict(target: NamedEnvironment, options: VerdictStateOptions = {}): ExportedState {
  requireState(target);
  return stateWithoutExport(target, options) ?? decryptedState(target);
}

/**
 * Reads the state's file without starting Pulumi. A resource with a needed secret is taken from `decrypted`.
 * @returns undefined if the state is in no local folder, or if `decrypted` lacks such a resource
 */
export function stateWithoutExport(
  target: NamedEnvironment,
  { withLogins = false, decrypted = [] }: VerdictStateOptions = {},
): ExportedState | undefined {
  const encrypted = stateInFile(target);
  if (!encrypted?.deployment?.resources) return undefined;
  const resources: StoredResource[] = [];
  for (const resource of encrypted.deployment.resources) {
    const readable = hasNeededSecret(resource, withLogins)
      ? decrypted.find(({ urn }) => urn === resource.urn)
      : resource;
    if (!readable) return undefined;
    resources.push(readable);
  }
  return { deployment: { ...encrypted.deployment, resources } };
}

/** True if a property that the health check or the summary reads is encrypted. `SIGNATURE_KEY` marks such a value. */
function hasNeededSecret({ type, inputs, outputs }: StoredResource, withLogins: boolean): boolean {
  const { name, model, portRules, registries, volumes }: Record<string, unknown> = { ...inputs };
  // After a failure or a rollback, `deployed` (the services' fingerprints) is encrypted as a whole. The check needs its
  // value to tell the two apart: a failed deployment leaves it empty.
  const { deployed }: Record<string, unknown> = { ...outputs };
  if (type === 'swarm:index:Stack' && isRecord(deployed) && SIGNATURE_KEY in deployed) return true;
  const neededByType: Record<string, unknown> = {
    'pulumi:providers:swarm': inputs,
    'swarm:index:Node': inputs,
    'swarm:index:Guest': inputs,
    'swarm:index:Stack': { name, model, portRules, ...limitsOf({ ...inputs }), ...(withLogins && { registries }) },
    // Only the names of the volumes are needed, and those are only hidden if `volumes` is encrypted as a whole.
    'swarm:index:Backup': isRecord(volumes) && SIGNATURE_KEY in volumes ? volumes : undefined,
    'pulumi:pulumi:Stack': accessOf(outputs),
  };
  // Secrets in the `environment` of a service don't count, as no check reads its variables.
  const skipVariables = (key: string, value: unknown): unknown =>
    key === 'environment' && !isService(value) ? undefined : value;
  return JSON.stringify([neededByType[type]], skipVariables).includes(SIGNATURE_KEY);
}

/** Tells a service that is named `environment` from the variables of a service. */
function isService(value: unknown): boolean {
  return typeof value === 'object' && value !== null && 'deploy' in value;
}

/** Returns the output `access.https`, or all of `access` if that is one secret. */
function accessOf({ access }: { access?: { https?: unknown } } = {}): unknown {
  return typeof access === 'object' && SIGNATURE_KEY in access ? access : access?.https;
}
