/** Imports an existing swarm by its id. */
import { refused } from '../../../core/state/import-source';
import { environmentOf } from '../../../core/state/urn';
import { type Access } from '../../../operations/access/access';
import { type Imported, type OperationContext } from '../../protocol/resource';
import { secretPathsOf, type Importer } from '../../run/importer';
import { type ClusterInputs } from './properties';

/** @throws StepError if the environment's managers belong to another swarm */
export async function importCluster(
  id: string,
  access: Access,
  importer: Importer,
  context: OperationContext,
): Promise<Imported<ClusterInputs>> {
  const what = `swarm ${id}`;
  const { managers } = await importer.source(what);
  const { name, swarm } = await access.liveManager({ managers }, context);
  if (swarm.ID !== id) throw refused(what, `${name} is a manager of the swarm ${swarm.ID}`, `import ${swarm.ID}`);
  const inputs = { name: environmentOf(context.urn), managers };
  return { inputs, secretPaths: secretPathsOf(inputs) };
}
