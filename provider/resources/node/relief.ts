/** Sees to it that other nodes take the tasks of a node that is drained or removed. */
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
import { accessAround } from './volumes';

/**
 * Waits while a service of the node could run nowhere else, and another node is still to become active. Pulumi
 * changes all nodes at once.
 * @throws StepError if that node has failed
 */
export async function waitForRelief(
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
  // A node that Pulumi hasn't checked yet may still be setting up its engine.
  const mayBeActive = (name: string): boolean => membership.activeSoFar.get(name) ?? true;
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const snapshot = await readSwarm((work) => run.access.onManager(inputs, context, work), context);
    const active = snapshot.nodes.filter(
      (node) => node.Spec.Availability === 'active' && mayBeActive(machineName(node)),
    );
    const stranded = strandedByDrain(snapshot, nodeId, active);
    const declared = environment.declaration?.machines.map(({ name }) => name) ?? [...membership.activeSoFar.keys()];
    const coming = declared.filter((name) => mayBeActive(name) && !active.map(machineName).includes(name));
    if (stranded.length === 0 || coming.length === 0) return { done: true };
    if (coming.every((name) => failures.ofMachine(name) !== undefined)) {
      const cause = `no other node could run ${stranded.join(', ')}, as ${coming.join(', ')} could not become active`;
      throw new StepError({
        subject: inputs.name,
        step: 'draining it',
        outcome: 'it keeps its tasks',
        cause,
        fix: wait.fix,
      });
    }
    failures.abandonWaitIfEnding(wait, context);
    return { pending: `${coming.join(', ')} not active yet` };
  });
}

/**
 * @param removed ids of the nodes that are being removed. Default: none
 * @returns the judge, to be called after the drain. If it fails, the node takes tasks again
 * @throws StepError (`refused`) if a task can't start on the other nodes
 */
export async function prepareRelief(
  run: RunParts<'access' | 'checked' | 'environment' | 'membership'>,
  inputs: NodeInputs,
  nodeId: string,
  context: OperationContext,
  removed: readonly string[] = [],
): Promise<() => Promise<void>> {
  const access = accessAround(run, inputs, nodeId, context);
  const nodes = await access.onManager(({ api }) => api.nodes({}, { signal: context.signal }));
  const inactive = nodes.filter((node) => run.membership.activeSoFar.get(machineNameOf(node, run)) === false);
  const leaving = [...removed, ...inactive.map(({ ID }) => ID)];
  const { Availability = 'active' } = nodes.find(({ ID }) => ID === nodeId)?.Spec ?? {};
  const judge = await prepareDrain(
    { nodeId, machine: inputs.name, limits: withDefaultLimits(inputs.limits), leaving },
    access,
    context,
  );
  return () =>
    judge().catch(async (error: unknown) => {
      if (!(error instanceof StepError) || error.code !== 'not-relocated') throw error;
      await changeNode(access.onManager, nodeId, context, (spec) => ({ ...spec, Availability }));
      throw new StepError({ ...error.parts, cause: `${error.parts.cause}; the drain was taken back` });
    });
}

function machineNameOf(node: ApiNode, { environment }: RunParts<'environment'>): string {
  return environment.machineAt(addressOf(node)) ?? hostnameOf(node);
}
