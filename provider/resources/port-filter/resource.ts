/** `swarm:index:PortFilter`: the firewall rules on one machine for ports that services publish. */
import { StepError } from '../../../core/errors';
import { portOrRange } from '../../../core/hosts/rules';
import { type HostScript } from '../../../core/hosts/script';
import { type PortFilterInputs } from '../../../core/settings/values';
import { type SshConnection } from '../../../core/ssh/session';
import { UNKNOWN, type PropertyPath, type Unknown } from '../../../core/state/values';
import { withDefaultLimits } from '../../../operations/access/limits';
import {
  type CheckResult,
  type Diff,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import { changedBy } from '../../run/drift';
import {
  assertNotImported,
  connectionFailures,
  getResolved,
  identityDiff,
  valueDiff,
  limitFailures,
} from '../../run/inputs';
import { type Run } from '../../run/run';
import { connectForRefresh, uncheckedDiff, type Checked } from '../../run/unchecked';
import { isUnreachable } from '../../run/unreachable';
import { allowedTrafficFailures } from '../host/check';
import { formatTraffic } from '../host/describe';
import { digestOf } from '../host/member';
import { readSettings } from '../host/read-settings';
import { runScripts, setUp } from '../host/set-up';
import { filterId, filterPart, filterRemoval, type FilterSettings } from './part';

export interface PortFilterOutputs extends Checked {
  name: string;
  /** Hash of the rules. Absent if a refresh has found them changed, or they could not be set up. */
  installed?: string;
  /** State of the rules on the machine after they were set up. */
  found?: string;
}

type ExistingFilter = Existing<PortFilterInputs, PortFilterOutputs>;

const NOT_UPDATED = 'its rules for published ports may be outdated: run `up` again as soon as the machine is back';

/**
 * A port filter. Pulumi creates and updates it before the stacks, and deletes it after them. So a change that would
 * open a port which a service may still publish is a replacement: the old rules stay until the stacks are done.
 */
export class PortFilterResource implements Resource<PortFilterInputs, PortFilterOutputs> {
  readonly token = 'swarm:index:PortFilter';

  /** Ids of the filters in this run's program, by machine; none in a destroy. */
  private readonly declared = new Map<string, string>();
  /** Machines whose filter this run replaces. */
  private readonly replaced = new Set<string>();

  constructor(private readonly run: Run) {}

  check(inputs: PreviewInputs<PortFilterInputs>): CheckResult {
    const settings = settingsOf(inputs);
    const failures = [...connectionFailures(inputs.connection, 'connection'), ...limitFailures(inputs.limits)];
    if (!settings) return { failures };
    const { name, rules, ports } = settings;
    this.declared.set(name, filterId(settings));
    this.run.portFilters.set(name, { rules, ports });
    if (!['open', 'closed'].includes(rules.policy))
      failures.push({ property: 'rules.policy', reason: 'must be open or closed' });
    for (const [index, { published, protocol }] of ports.entries()) {
      if (!portOrRange.isGood(String(published)) || !['tcp', 'udp'].includes(protocol))
        failures.push({ property: `ports[${index}]`, reason: 'must be a port of tcp or udp' });
    }
    return { failures: [...failures, ...allowedTrafficFailures('rules.allow', rules.allow)] };
  }

  diff({ inputs, outputs }: ExistingFilter, news: PreviewInputs<PortFilterInputs>): Diff {
    const settings = settingsOf(news);
    const replace = settings === undefined || filterId(settings) !== filterId(inputs);
    if (replace) this.replaced.add(inputs.name);
    const installed = this.hashOf(news);
    const changes = {
      ...valueDiff('name', inputs.name, news.name, { replace }),
      ...valueDiff('rules', inputs.rules, news.rules, { replace }),
      ...valueDiff('ports', inputs.ports, news.ports, { replace }),
      ...identityDiff(inputs.connection, news.connection),
      // The members may have changed, and a new release may have other rules.
      ...(installed !== undefined && valueDiff('installed', outputs.installed, installed, { input: false })),
      ...uncheckedDiff(outputs),
    };
    return { changes };
  }

  describe(news: PreviewInputs<PortFilterInputs>, old?: ExistingFilter): string[] {
    const rules = getResolved(news.rules);
    if (!old && this.replaced.has(String(getResolved(news.name))))
      return ['the old rules for published ports stay beside the new ones until the stacks have changed'];
    if (!old || !rules) return [];
    const [before, after] = [old.inputs.rules, rules].map(({ allow }) => formatTraffic(allow) || 'none');
    const isDrift = old.outputs.found !== undefined && old.outputs.installed === undefined;
    return [
      ...(before === after ? [] : [`rules for published ports: ${before} => ${after}`]),
      ...(isDrift ? [`rules for published ports: were changed ${changedBy()}`] : []),
    ];
  }

  preview(news: PreviewInputs<PortFilterInputs>): WithUnknowns<PortFilterOutputs> {
    return { name: news.name, installed: this.hashOf(news) ?? UNKNOWN, found: UNKNOWN };
  }

  async create(
    inputs: PortFilterInputs,
    context: OperationContext,
  ): Promise<{ id: string; outputs: PortFilterOutputs }> {
    // Without a predecessor, other filters on the machine are left from a state that no longer exists.
    const outputs = await this.converge(inputs, !this.replaced.has(inputs.name), context);
    return { id: `${inputs.name}/${filterId(inputs)}`, outputs };
  }

  async update(old: ExistingFilter, inputs: PortFilterInputs, context: OperationContext): Promise<PortFilterOutputs> {
    // If the machine was off when this filter was created, it still has the one before.
    return this.converge(inputs, old.outputs.found === undefined, context, old.outputs.found);
  }

  async read(
    old: Found<PortFilterInputs, Partial<PortFilterOutputs>>,
    context: OperationContext,
  ): Promise<Found<PortFilterInputs, PortFilterOutputs>> {
    assertNotImported(this.token, old.inputs);
    const inputs = old.inputs as PortFilterInputs;
    const { isUnchecked: _, ...outputs } = old.outputs as PortFilterOutputs;
    const ssh = await connectForRefresh(this.run.access, inputs, context);
    if (!ssh) return { ...old, outputs: { ...outputs, isUnchecked: true } };
    // The members are not known during a refresh, so this only detects changes since the setup.
    const { found } = await readSettings(ssh, [filterPart(inputs, [])], context.signal);
    return { ...old, outputs: found.publishedPorts === outputs.found ? outputs : { ...outputs, installed: undefined } };
  }

  async delete({ inputs }: ExistingFilter, context: OperationContext): Promise<void> {
    const [id, successor] = [filterId(inputs), this.declared.get(inputs.name)];
    if (id === successor) return;
    const isInUse = getResolved(this.run.members)?.some(({ name }) => name === inputs.name) ?? false;
    // Nothing would ever remove the rules from a machine that stays in use, so there this has to succeed.
    const ssh =
      isInUse && successor === undefined
        ? await this.run.access.ssh(inputs, context)
        : await connectForRefresh(this.run.access, inputs, context);
    if (!ssh) context.warn('the machine can’t be reached, and keeps its rules for published ports');
    else await run(ssh, inputs, successor ? filterRemoval('others', successor) : filterRemoval('own', id), context);
  }

  secretOutputs(): ReadonlySet<PropertyPath> {
    return new Set();
  }

  /** Returns the addresses of the nodes, if the rules need them; undefined if this run doesn't know them. */
  private membersFor({ rules }: FilterSettings, given: PreviewInputs<PortFilterInputs>['members']) {
    if (!rules.allow.some(({ from }) => from?.includes('members'))) return [];
    const members = given ?? this.run.members;
    return members && (getResolved(members)?.map(({ address }) => address) ?? UNKNOWN);
  }

  private hashOf(inputs: PreviewInputs<PortFilterInputs>): string | Unknown | undefined {
    const settings = settingsOf(inputs);
    if (!settings) return UNKNOWN;
    const members = this.membersFor(settings, inputs.members);
    if (members === undefined || members === UNKNOWN) return members;
    // The rules are hashed without the members, as they would take time in the square of their number.
    return digestOf([filterPart(settings, []).setupScripts.map(({ variables }) => variables), members]);
  }

  /** Succeeds for an unreachable machine, so that others can change; no stack publishes a port on loopback meanwhile. */
  private async converge(
    inputs: PortFilterInputs,
    removesOthers: boolean,
    context: OperationContext,
    foundBefore?: string,
  ): Promise<PortFilterOutputs> {
    const { name, limits } = inputs;
    if (await isUnreachable(this.run, inputs, NOT_UPDATED, context)) {
      this.run.portFilters.set(name, 'unreachable');
      return { name, found: foundBefore, isUnchecked: true };
    }
    const members = this.membersFor(inputs, inputs.members);
    if (members === undefined || members === UNKNOWN) {
      throw new StepError({
        machine: name,
        step: 'setting up the rules for published ports',
        cause: 'this run does not know the other hosts',
        fix: 'run it without --target, or set `members` of the resource',
      });
    }
    const ssh = await this.run.access.ssh(inputs, context);
    const found = await setUp(ssh, [filterPart(inputs, members)], withDefaultLimits(limits).installSeconds, context);
    if (removesOthers) await run(ssh, inputs, filterRemoval('others', filterId(inputs)), context);
    return { name, installed: getResolved(this.hashOf(inputs)), found: found.publishedPorts };
  }
}

function settingsOf({ name, rules, ports }: PreviewInputs<PortFilterInputs>): FilterSettings | undefined {
  return getResolved({ name, rules, ports }) as FilterSettings | undefined;
}

function run(
  ssh: SshConnection,
  { limits }: PortFilterInputs,
  script: HostScript,
  context: OperationContext,
): Promise<void> {
  return runScripts(ssh, [script], withDefaultLimits(limits).installSeconds, context);
}
