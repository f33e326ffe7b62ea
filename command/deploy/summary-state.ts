/** Reads the state for the summary. To decrypt it, Pulumi derives a key, which takes longer than all the rest of a summary. */
import { commandLine } from '../../core/command-line';
import { messageOf, withFix } from '../../core/errors';
import { SIGNATURE_KEY } from '../../core/state/values';
import { resourcesInFile, type StoredResource } from '../stored';
import type { NamedEnvironment } from '../target';

/** Returns the state as `pulumi stack export` does; its secrets stay encrypted if the summary reads none. */
export function exportForSummary(target: NamedEnvironment): string {
  const { project, environment } = target;
  const resources = resourcesInFile(target);
  if (resources && !resources.some(hasSecretForSummary)) return JSON.stringify({ deployment: { resources } });
  try {
    return project.pulumi(['stack', 'export', '--show-secrets', '--stack', environment]);
  } catch (error) {
    const fix = `if the environment doesn't exist yet, run: ${commandLine('up', environment)}`;
    throw new Error(withFix(`the state of ${environment} can't be read: ${messageOf(error)}`, fix), { cause: error });
  }
}

function hasSecretForSummary({ type, inputs, outputs }: StoredResource): boolean {
  const { name, model, portRules, convergeTimeoutSeconds }: Record<string, unknown> = { ...inputs };
  const read: Record<string, unknown> = {
    'pulumi:providers:swarm': inputs,
    'swarm:index:Node': inputs,
    'swarm:index:Stack': { name, model, portRules, convergeTimeoutSeconds },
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
