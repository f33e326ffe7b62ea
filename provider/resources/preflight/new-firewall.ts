/** Keeps a firewall that a running swarm gets for the first time from shutting out the nodes that were joined by hand. */
import { hostnameOf, isAt } from '../../../core/swarm/nodes';
import { firewallHarms } from '../../../core/swarm/takeover/nodes';
import { NoManager } from '../../../operations/no-manager';
import type { Existing, OperationContext } from '../../protocol/resource';
import { assertHarmless } from '../../run/outages/override';
import type { RunParts } from '../../run/run';
import type { PreflightInputs, PreflightMachine, PreflightOutputs } from './properties';

/** @throws Error with the lines that keep those nodes in */
export async function assertNoNodeShutOut(
  { access, firstContact: { intent } }: RunParts<'access' | 'firstContact'>,
  old: Existing<PreflightInputs, PreflightOutputs>,
  machines: readonly PreflightMachine[],
  context: OperationContext,
): Promise<void> {
  // The intent is missing in a preview, which contacts no machine.
  if (!intent?.firewall || old.inputs.setupOpensPorts) return;
  const managers = machines.filter(({ role }) => role === 'manager');
  const manager = await access.liveManager({ managers }, { ...context, mayBeDown: true }).catch((error: unknown) => {
    // This run may be the one that forms the swarm, or repairs it.
    if (error instanceof NoManager) return undefined;
    throw error;
  });
  const nodes = (await manager?.api.nodes({}, { signal: context.signal })) ?? [];
  const addresses = [...Object.values(old.outputs.found), ...machines].flatMap(({ address }) => address ?? []);
  const others = nodes.filter(
    (node) =>
      !addresses.some((address) => isAt(node, { address })) && !machines.some(({ name }) => name === hostnameOf(node)),
  );
  assertHarmless(firewallHarms(others, intent.firewall), 'no machine was changed', context);
}
