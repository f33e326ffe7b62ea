/** Decides whether a change of a host's firewall can wait for a machine that is down. */
import { isDeepStrictEqual } from 'node:util';
import { namesPort, runningPorts } from '../../../core/hosts/published-ports';
import { type OperationContext } from '../../protocol/resource';
import { type Run } from '../../run/run';
import { type HostInputs } from './properties';

/** True for the path of a change under `firewall.allow`. */
export function isRuleChange(path: string): boolean {
  return /^firewall\.allow\b/.test(path);
}

/**
 * Returns true if the old rules let nobody reach a program of the machine that the new
 * rules close. So a rule may only go if a service publishes its port, for which the port filter is responsible.
 */
export async function canFirewallWait(
  { access, downNodes }: Run,
  old: HostInputs,
  inputs: HostInputs,
  context: OperationContext,
): Promise<boolean> {
  const wanted = inputs.firewall?.allow ?? [];
  const removed = (old.firewall?.allow ?? []).filter((rule) => !wanted.some((one) => isDeepStrictEqual(one, rule)));
  if (removed.length === 0) return true;
  if (!(await downNodes.isDown(inputs.name, context))) return false;
  const services = await access.onManager(downNodes, context, ({ api }) => api.services({}, context));
  const published = runningPorts(services);
  return removed.every((rule) => published.some((port) => namesPort(rule, port)));
}
