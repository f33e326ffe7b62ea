/** Makes sure that other nodes take the tasks of a node that is drained or removed. */
import { type ApiNode } from '../../../core/docker/types';
import { StepError } from '../../../core/errors';
import { strandedByDrain } from '../../../core/swarm/membership/drain';
import { addressOf, hostnameOf } from '../../../core/swarm/nodes';
import { withDefaultLimits } from '../../../operations/access/limits';
import { changeNode } from '../../../operations/access/nodes';
import { readSwarm } from '../../../operations/access/services';
import { type Observation, waitUntil } from '../../../operations/access/wait';
import { prepareDrain } from '../../../operations/update/relocation';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../../run/run';
import { type NodeInputs } from './properties';
import { dataAccessIncluding } from './volumes';

/**
 * Delays a drain while a service of the node could run nowhere else, and another node is still to become active. Pulumi
 * changes all nodes at once, so if one edit drains node1 and adds node2, node1 has to wait for node2.
 * @throws StepError if all nodes that were to become active have failed
 */
export async function waitForOtherActiveNode(
  run: RunParts<'access' | 'environment' | 'failures' | 'membership'>,
  inputs: NodeInputs,
  nodeId: string,
  context: OperationContext,
): Promise<void> {
  const { environment, failures, membership } = run;
  const wait = {
    machine: inputs.name,
    step: 'another node to take its tasks',
    limitSeconds: withDefaultLimits(inputs.limits).managersSeconds,
    fix: 'let that node become active first, then run it again',
    intervalMs: 1000,
  };
  const machineName = (node: ApiNode): string => machineNameOf(node, run);
  // `activeSoFar` has the declared availability of the nodes that Pulumi has checked. Any other node may still be
  // setting up its engine, and is assumed to become active.
  const mayBeActive = (name: string): boolean => membership.activeSoFar.get(name) ?? true;
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const snapshot = await readSwarm((work) => run.access.onManager(inputs, context, work), context);
    const active = snapshot.nodes.filter(
      (node) => node.Spec.Availability === 'active' && mayBeActive(machineName(node)),
    );
    const stranded = strandedByDrain(snapshot, nodeId, active);
    const declared = environment.declaration?.machines.map(({ name }) => name) ?? [...membership.activeSoFar.keys()];
    const notActiveYet = declared.filter((name) => mayBeActive(name) && !active.map(machineName).includes(name));
    if (stranded.length === 0 || notActiveYet.length === 0) return { done: true };
    if (notActiveYet.every((name) => failures.ofMachine(name) !== undefined)) {
      const cause = `no other node could run ${stranded.join(', ')}, as ${notActiveYet.join(', ')} could not become active`;
      throw new StepError({
        subject: inputs.name,
        step: 'draining it',
        outcome: 'it keeps its tasks',
        cause,
        fix: wait.fix,
      });
    }
    failures.abandonWaitIfEnding(wait, context);
    return { pending: `${notActiveYet.join(', ')} not active yet` };
  });
}

/**
 * Before a drain, checks that the node's tasks can start on the other nodes, and brings their images there.
 * @param removed ids of the nodes that are being removed. Default: none
 * @returns a function to call after the drain, which checks the moved tasks. If they fail, it takes the drain back
 * @throws StepError (`refused`) if a task can't start on the other nodes
 */
export async function prepareTaskMove(
  run: RunParts<'access' | 'checked' | 'environment' | 'membership'>,
  inputs: NodeInputs,
  nodeId: string,
  context: OperationContext,
  removed: readonly string[] = [],
): Promise<() => Promise<void>> {
  const access = dataAccessIncluding(run, inputs, nodeId, context);
  const nodes = await access.onManager(({ api }) => api.nodes({}, { signal: context.signal }));
  const inactive = nodes.filter((node) => run.membership.activeSoFar.get(machineNameOf(node, run)) === false);
  const leaving = [...removed, ...inactive.map(({ ID }) => ID)];
  const { Availability = 'active' } = nodes.find(({ ID }) => ID === nodeId)?.Spec ?? {};
  const checkMovedTasks = await prepareDrain(
    { nodeId, machine: inputs.name, limits: withDefaultLimits(inputs.limits), leaving },
    access,
    context,
  );
  return () =>
    checkMovedTasks().catch(async (error: unknown) => {
      if (!(error instanceof StepError) || error.code !== 'not-relocated') throw error;
      await changeNode(access.onManager, nodeId, context, (spec) => ({ ...spec, Availability }));
      throw new StepError({ ...error.parts, cause: `${error.parts.cause}; the drain was taken back` });
    });
}

function machineNameOf(node: ApiNode, { environment }: RunParts<'environment'>): string {
  return environment.machineAt(addressOf(node)) ?? hostnameOf(node);
}
