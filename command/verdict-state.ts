/** Reads the state for a verdict. To decrypt it, Pulumi derives a key, which takes longer than all the rest. */
import { isRecord } from '../core/records';
import { type StoredResource, type ExportedState } from '../core/state/exported';
import { SIGNATURE_KEY } from '../core/state/values';
import { limitsOf } from '../operations/access/limits';
import { decryptedState, stateInFile } from './project/pulumi/state';
import { requireState } from './project/state/presence';
import type { NamedEnvironment } from './target';

interface VerdictStateOptions {
  /** Also counts the logins for registries, which explain why a pull fails. Default: false. */
  withLogins?: boolean;
  /** Resources with their secrets, from an earlier export, that haven't changed since. Default: none. */
  decrypted?: readonly StoredResource[];
}

/** Returns the state as `pulumi stack export` does; its secrets stay encrypted if the verdict and the summary read none. */
export function exportForVerdict(target: NamedEnvironment, options: VerdictStateOptions = {}): ExportedState {
  requireState(target);
  return stateWithoutExport(target, options) ?? decryptedState(target);
}

/** Returns undefined if the state is in no folder, or if a verdict needs a secret that isn't known. */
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

function hasNeededSecret({ type, inputs, outputs }: StoredResource, withLogins: boolean): boolean {
  const { name, model, portRules, registries, volumes }: Record<string, unknown> = { ...inputs };
  // `deployed` is one secret after a failure or a rollback, and only its value tells these apart.
  const { deployed }: Record<string, unknown> = { ...outputs };
  if (type === 'swarm:index:Stack' && isRecord(deployed) && SIGNATURE_KEY in deployed) return true;
  const read: Record<string, unknown> = {
    'pulumi:providers:swarm': inputs,
    'swarm:index:Node': inputs,
    'swarm:index:Guest': inputs,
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
