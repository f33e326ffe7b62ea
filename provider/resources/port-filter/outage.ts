/** Refuses a change of published ports if a node that is down would expose a port when it returns with its old rules. */
import { proxiesMeshPorts } from '../../../core/engine/known-faults';
import { StepError } from '../../../core/errors';
import { inRanges, portName, type Sources, sourcesOf } from '../../../core/hosts/published-ports';
import { type FilteredPort } from '../../../core/settings/values';
import { type OperationContext } from '../../protocol/resource';
import { type FilterState } from '../../run/checked-resources';
import { type RunParts } from '../../run/run';
import { connectionFailure } from '../../run/outages/unreachable';

/**
 * Lists the ports of the wanted filter that the applied filter leaves open to more sources.
 * @param isProxied true if the node also takes IPv6 connections to the routing mesh, as it does in host mode
 */
export function portsLeftOpen(applied: FilterState, wanted: FilterState, isProxied: boolean): FilteredPort[] {
  const listed = new Map(applied.ports.map((port) => [portName(port), port]));
  const sourcesBefore = (port: FilteredPort): Sources => {
    const own = listed.get(portName(port));
    // A port that docker-proxy serves stays open for IPv6 unless the filter lists its number.
    if (!own && (isProxied || port.mode === 'host')) return 'anybody';
    // A port that is newly bound to 127.0.0.1 isn't closed by the applied filter, so that filter's `loopback` counts.
    return sourcesOf({ ...port, loopback: own?.loopback }, applied.rules);
  };
  return wanted.ports.filter((port) => {
    const [before, after] = [sourcesBefore(port), sourcesOf(port, wanted.rules)];
    return after !== 'anybody' && (before === 'anybody' || before.some((source) => !after.includes(source)));
  });
}

/** @throws StepError if an unreachable machine can't keep its applied filter */
export async function assertCanWait(
  run: RunParts<'downNodes' | 'failures' | 'notices'>,
  machine: string,
  filters: { applied: FilterState; wanted: FilterState },
  context: OperationContext,
): Promise<void> {
  const node = await run.downNodes.nodeOf(machine, context);
  const isProxied = node === undefined || proxiesMeshPorts(node.Description.Engine.EngineVersion);
  const open = portsLeftOpen(filters.applied, filters.wanted, isProxied);
  if (open.length === 0) return;
  const ports = inRanges(open).map(({ first, numbers }) => `${numbers}/${first.protocol}`);
  const refusal = new StepError({
    subject: machine,
    step: 'setting up the rules for published ports',
    cause: `the node can’t be reached, and its old rules would leave ${ports.join(', ')} open; nothing was released`,
    fix:
      `bring ${machine} back, or take it out of the environment file in a run of its own; ` +
      'or remove the port from its compose file for now, as `tunnel` also reaches unpublished ports',
  });
  // Nothing was changed, so the next run needs no refresh.
  run.failures.recordContained(context.urn, refusal);
  if (run.notices.isFirstTime(refusal.message)) throw refusal;
  throw new StepError({
    ...refusal.parts,
    code: 'repeated',
    cause: 'see the error of another node’s rules',
    fix: undefined,
  });
}

/**
 * Keeps a working node from changing its filter if the filter of a node that is down will refuse the same change. All
 * nodes have the same rules for the ports of the routing mesh.
 * @throws StepError
 */
export async function assertOthersCanWait(
  run: RunParts<'downNodes' | 'environment' | 'failures' | 'notices'>,
  machine: string,
  { applied, wanted: all }: { applied: FilterState; wanted: FilterState },
  context: OperationContext,
): Promise<void> {
  const wanted = { ...all, ports: all.ports.filter(({ mode }) => mode === 'ingress') };
  if (portsLeftOpen(applied, wanted, true).length === 0) return;
  const nodes = await run.downNodes.byMachine(context);
  const machines = run.environment.declaration?.machines ?? [];
  const down = machines.filter(
    ({ name }) => name !== machine && nodes.get(name.toLowerCase())?.Status.State === 'down',
  );
  for (const other of down) {
    // A node whose Docker is stopped is Down too, but can still get its rules over SSH.
    if ((await connectionFailure(run, other, context)) !== undefined)
      await assertCanWait(run, other.name, { applied, wanted }, context);
  }
}
