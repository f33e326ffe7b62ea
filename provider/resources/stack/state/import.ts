/** Imports a running stack by its name. */
import { refused } from '../../../../core/state/import-source';
import { type Fingerprint } from '../../../../core/swarm/releases/fingerprint';
import { type Access } from '../../../../operations/access/access';
import { type Imported, type OperationContext } from '../../../protocol/resource';
import { secretPathsOf, type Importer } from '../../../run/importer';
import { summarize } from '../summary';
import { parseResolved } from './parse';
import { type StackInputs, type StackOutputs } from './properties';

/** @throws StepError if the environment has no such stack */
export async function importStack(
  name: string,
  access: Access,
  importer: Importer,
  context: OperationContext,
): Promise<Imported<StackInputs>> {
  const what = `stack ${name}`;
  const { stacks, managers } = await importer.source(what);
  const stack = stacks[name];
  if (!stack) {
    const fix =
      Object.keys(stacks).length > 0 ? `import one of ${Object.keys(stacks).join(', ')}` : 'add it to the file first';
    throw refused(what, 'the environment file has no such stack', fix);
  }
  const { swarm } = await access.liveManager({ managers }, context);
  const { model } = parseResolved({ name, ...stack });
  // The contents of secrets can't be read from the swarm, so the next deployment sets configs and secrets again.
  const inputs = { clusterId: swarm.ID, name, ...stack, configs: {}, secrets: {}, managers, model };
  // It is unknown which variables are encrypted in the file, so all of them are secret.
  return { inputs, secretPaths: new Set([...secretPathsOf(inputs), 'variables', 'envFiles', 'secrets', 'model']) };
}

/** Returns the outputs of an imported stack: what runs counts as deployed. */
export function asFound(
  inputs: StackInputs,
  deployed: Record<string, Fingerprint>,
): Omit<StackOutputs, 'nameKey' | 'data'> {
  const { clusterId, name, file } = inputs;
  const { model } = parseResolved(inputs);
  return { clusterId, name, file, services: (model ? summarize(model) : {}) as StackOutputs['services'], deployed };
}
