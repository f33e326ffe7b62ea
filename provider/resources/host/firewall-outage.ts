/**
 * Decides whether a change of `firewall.allow` can wait for a machine that is down, so that the rest of the run goes
 * on.
 *
 * An added rule can always wait, and so can a removed rule for a port that a service publishes. But if a removed rule
 * opens the port of a program on the machine itself, such as an exporter on port 9100, the run fails: the machine would
 * come back with that port open.
 */
import { isDeepStrictEqual } from 'node:util';
import { StepError } from '../../../core/errors';
import { swarmPorts } from '../../../core/hosts/firewalls';
import { namesPort, type PortRule, type RuledPort, runningPorts } from '../../../core/hosts/published-ports';
import { DATA_PATH_PORT } from '../../../core/settings/cluster';
import { type Existing, type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../../run/run';
import { connectionFailure, warnOfUnreachable } from '../../run/outages/unreachable';
import { formatTraffic } from './describe';
import { type HostInputs, type HostOutputs } from './properties';

/** True for the path of a change under `firewall.allow`. */
export function isRuleChange(path: string): boolean {
  return /^firewall\.allow\b/.test(path);
}

/**
 * Lets a change of `firewall.allow` wait for an unreachable machine.
 * @returns the outputs of the pending host; undefined if the machine can be reached
 * @throws StepError if a removed rule would still let others reach a program of the machine when it is back
 */
export async function postponeRules(
  run: RunParts<'access' | 'downNodes' | 'failures' | 'notices'>,
  old: Existing<HostInputs, HostOutputs>,
  inputs: HostInputs,
  context: OperationContext,
): Promise<HostOutputs | undefined> {
  const { name, firewall } = inputs;
  const failure = run.failures.ofMachine(name) ?? (await connectionFailure(run, inputs, context));
  if (failure === undefined) return undefined;
  // The host may be pending since an earlier run, so the stored inputs needn't be the rules on the machine.
  const applied = old.outputs.appliedRules ?? old.inputs.firewall?.allow ?? [];
  const isKept = (rule: PortRule): boolean => firewall?.allow?.some((one) => isDeepStrictEqual(one, rule)) ?? false;
  const removed = applied.filter((rule) => !isKept(rule) && opensClosedPort(rule, inputs));
  // Rules for published ports don't count: the resource PortFilter guards these ports, not the host's firewall.
  const published = removed.length === 0 ? [] : await publishedPorts(run, context);
  const open = removed.filter((rule) => !published.some((port) => namesPort(rule, port)));
  if (open.length > 0) {
    const refusal = new StepError({
      subject: name,
      step: 'changing its firewall',
      cause: `the node can’t be reached, and would keep the removed rule ${formatTraffic(open)}; nothing was released`,
      fix: `bring ${name} back, or keep the rule in hosts.firewall.allow until then`,
    });
    // The state is still true after this refusal, so the next run needs no refresh.
    run.failures.recordContained(context.urn, refusal);
    throw refusal;
  }
  warnOfUnreachable(
    run,
    name,
    failure,
    `the firewall rules were not applied to ${name}: run \`up\` when it is back`,
    context,
  );
  return { ...old.outputs, appliedRules: applied.filter(isKept), isPending: true };
}

/**
 * True if a rule opens a port that the host's firewall would otherwise close. Without the policy `drop`, the firewall
 * closes only the swarm's own ports.
 */
function opensClosedPort(rule: PortRule, { firewall }: HostInputs): boolean {
  // A rule without a port opens all ports to its sources.
  if (firewall?.policy === 'drop' || rule.port === undefined) return true;
  return Object.entries(swarmPorts(firewall?.dataPathPort ?? DATA_PATH_PORT)).some(([protocol, numbers]) =>
    numbers.some((published) => namesPort(rule, { published, protocol })),
  );
}

async function publishedPorts(
  { access, downNodes }: RunParts<'access' | 'downNodes'>,
  context: OperationContext,
): Promise<RuledPort[]> {
  if (downNodes.managers.length === 0) return [];
  return runningPorts(await access.onManager(downNodes, context, ({ api }) => api.services({}, context)));
}
