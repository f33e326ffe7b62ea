/** Reads a state in the format of `pulumi stack export`. Source: pulumi/pulumi, apitype.DeploymentV3. */
import { isRecordOrList, mapValues } from '../records';
import { SIGNATURE_KEY } from './values';

/** A resource in a state. */
export interface StoredResource<Properties = object> {
  urn: string;
  type: string;
  /** False for a component. */
  custom?: boolean;
  /** The id that its provider has given it. */
  id?: string;
  /** Time of its creation, RFC 3339. */
  created?: string;
  inputs?: Properties;
  outputs?: Properties;
  parent?: string;
  /** URN and id of its provider, joined by `::`. */
  provider?: string;
  /** URNs of the resources that it needs. */
  dependencies?: string[];
  propertyDependencies?: Record<string, string[] | null>;
  retainOnDelete?: boolean;
  deletedWith?: string;
  replaceWith?: string[];
  /** True if Pulumi refuses to delete it. */
  protect?: boolean;
  /** True if the resource has been replaced, and is still to be deleted. */
  delete?: boolean;
  /** True if the resource has been deleted, and its replacement is still to be created. */
  pendingReplacement?: boolean;
}

export interface ExportedState<Properties = object> {
  deployment?: {
    resources?: StoredResource<Properties>[];
    manifest?: { time?: string };
    /** The steps that had begun when the state was written. */
    pending_operations?: { resource: StoredResource<Properties> }[];
    secrets_providers?: { type: string };
  };
}

/** How Pulumi shows a secret value. */
export const HIDDEN = '[secret]';

/** Returns Pulumi's arguments for an export. Secrets stay encrypted by default, which needs no passphrase. */
export function exportArguments(environment: string, { withSecrets = false } = {}): string[] {
  return ['stack', 'export', ...(withSecrets ? ['--show-secrets'] : []), '--stack', environment];
}

/**
 * Returns the current resources. Their secrets are plain values, or {@link HIDDEN} if the export has left them
 * encrypted.
 */
export function resourcesIn({ deployment }: ExportedState): StoredResource[] {
  const resources = (deployment?.resources ?? []).filter(({ delete: isOld }) => !isOld);
  return resources.map((resource) => ({
    ...resource,
    inputs: replaceSecrets(resource.inputs, reveal) as object,
    outputs: replaceSecrets(resource.outputs, reveal) as object,
  }));
}

/** Returns the outputs of an environment as `pulumi stack output` shows them, with its secrets hidden. */
export function outputsIn({ deployment }: ExportedState): object {
  const { outputs = {} } = deployment?.resources?.find(({ type }) => type === 'pulumi:pulumi:Stack') ?? {};
  return replaceSecrets(outputs, () => HIDDEN) as object;
}

/**
 * True if the state has pending operations, which show a run that hasn't ended. They don't count if all their resources
 * exist, and a run has ended since the state was written: plain Pulumi keeps a killed run's pending creates for ever.
 * @param hasEndedSince returns true if a run has ended at or after a time, in milliseconds since 1970
 */
export function hasPendingOperations(
  { deployment = {} }: ExportedState,
  hasEndedSince: (time: number) => boolean,
): boolean {
  const { pending_operations: pending = [], resources = [], manifest } = deployment;
  if (pending.length === 0) return false;
  const urns = new Set(resources.map(({ urn }) => urn));
  const allExist = pending.every(({ resource }) => urns.has(resource.urn));
  return !allExist || !hasEndedSince(Date.parse(manifest?.time ?? ''));
}

/** An exported secret is an object with a signature. A decrypted one has its value as JSON. */
interface ExportedSecret {
  plaintext?: string;
}

function reveal({ plaintext }: ExportedSecret): unknown {
  return plaintext === undefined ? HIDDEN : replaceSecrets(JSON.parse(plaintext), reveal);
}

function replaceSecrets(value: unknown, replace: (secret: ExportedSecret) => unknown): unknown {
  if (!isRecordOrList(value)) return value;
  if (Array.isArray(value)) return value.map((item) => replaceSecrets(item, replace));
  return SIGNATURE_KEY in value ? replace(value) : mapValues(value, (item) => replaceSecrets(item, replace));
}
