/**
 * Checks that the machines which leave the environment take no data with them. This is part of preflight, before
 * anything changes: by the time their nodes are removed, the firewalls would have shut them out.
 */
import { isAt } from '../../../core/swarm/nodes';
import { type Access, type RunOnManager } from '../../../operations/access/access';
import { SHORT_TIMEOUTS } from '../../../operations/access/limits';
import { readSwarm } from '../../../operations/access/services';
import { type Existing, type OperationContext } from '../../protocol/resource';
import { assertNoVolumeLeaves } from '../../run/volume-guard';
import { type PreflightInputs, type PreflightOutputs } from './properties';

type Machines = Pick<Existing<PreflightInputs, PreflightOutputs>, 'inputs' | 'outputs'>;

/** @throws StepError if a removed or replaced machine has the only copy of a volume in use */
export async function checkDepartures(
  access: Access,
  before: Machines,
  { inputs, outputs: { found } }: Machines,
  context: OperationContext,
): Promise<void> {
  const addresses = new Set(Object.values(found).map(({ address }) => address));
  // A machine leaves unless it was only renamed (its address is still there) or got a new address (its name still has
  // the same host key).
  const leaving = Object.entries(before.outputs.found).filter(
    ([name, { address, hostKey }]) => !addresses.has(address) && found[name]?.hostKey !== hostKey,
  );
  if (leaving.length === 0) return;
  const managers = before.inputs.machines
    .filter(({ role }) => role === 'manager')
    .map((old) => inputs.machines.find(({ name }) => name === old.name) ?? old)
    .map(({ name, address = '', connection }) => ({ name, address, connection: { ...connection, ...SHORT_TIMEOUTS } }));
  const onManager: RunOnManager = async (work) => work(await access.liveManager({ managers }, context));
  // Skips the check if no manager answers, as this run may restore quorum. Each node checks again before it leaves.
  const snapshot = await readSwarm(onManager, context).catch(() => undefined);
  if (!snapshot) return;
  const nodeIds = snapshot.nodes
    .filter((node) => leaving.some(([, machine]) => isAt(node, machine)))
    .map(({ ID }) => ID);
  assertNoVolumeLeaves(snapshot, { nodeIds, step: 'removing the node', policies: inputs.volumes }, context);
}
