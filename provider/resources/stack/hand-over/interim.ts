/**
 * Keeps a stack reachable until the HTTPS proxies, which are deployed after it, serve its new sites
 * (core/https/interim.ts). For that, a stack may keep two things that it no longer declares:
 * - An "interim port": `web` gives up port 80 and gets a site, but publishes 80 until the proxies take that port.
 * - An "interim service": `web` is renamed, but stays beside its successor while the site still leads to it.
 *
 * A stack's own deployment plans and marks them. The class `Interims` ends them, mostly when the proxies are deployed.
 */
import { type ApiService, type ServiceSpec } from '../../../../core/docker/types';
import { messageOf, StepError } from '../../../../core/errors';
import {
  asInterimService,
  type InterimPlan,
  interimPorts,
  isInterimService,
  planInterim,
  publishes,
  withInterimPortsOf,
  withoutInterimPorts,
} from '../../../../core/https/interim';
import { routesAmong } from '../../../../core/https/route-labels';
import { HTTPS_STACK, PROXY_SERVICE } from '../../../../core/https/sites';
import { guestOf } from '../../../../core/swarm/guests';
import { type Release } from '../../../../core/swarm/releases/history';
import { serviceNamed, type SwarmSnapshot } from '../../../../core/swarm/snapshot';
import { stackOf } from '../../../../core/swarm/specs';
import { type RunOnManager } from '../../../../operations/access/access';
import { changeService, type StackView } from '../../../../operations/access/services';
import { checkServices } from '../../../../operations/data/guard';
import type { ReleaseAccess } from '../../../../operations/release/request';
import { restartServices } from '../../../../operations/release/restart';
import type { PortLender } from '../../../../operations/release/rollout';
import { pruneServices, removeService } from '../../../../operations/release/services';
import { readStack } from '../../../../operations/services/view';
import { type OperationContext } from '../../../protocol/resource';
import { type RunParts } from '../../../run/run';

/**
 * Returns the specs with their interim ports, and the names of the services that stay as interim services. `found` and
 * `current` are the stack and its release before the deployment.
 */
export function interimPlanOf(
  specs: ServiceSpec[],
  { found, current }: { found: StackView; current?: Release },
  swarm: SwarmSnapshot,
  { firstContact: { declaredStacks: stacks, declaredRoutes: declared = [] } }: RunParts<'firstContact'>,
): InterimPlan {
  // The program declares no site, so there is no proxy to wait for.
  if (declared.length === 0) return { specs, services: [] };
  // Routes only count as served if a proxy runs. The proxy's service may exist without one, as it stays for its logs
  // after a failed first release.
  const proxy = serviceNamed(`${HTTPS_STACK}_${PROXY_SERVICE}`, swarm);
  const isServing = swarm.tasks.some(({ ServiceID, Status }) => ServiceID === proxy?.ID && Status.State === 'running');
  const served = isServing ? routesAmong(swarm.services) : [];
  return planInterim(
    specs,
    found.services.map(({ Spec }) => Spec),
    { served, declared, stacks, privatePorts: current?.privatePorts },
  );
}

/** Marks the interim services after a release, and says what stays. */
export async function beginInterim(
  stack: string,
  { specs, services: names }: InterimPlan,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<void> {
  for (const spec of specs.filter((one) => interimPorts(one).length > 0))
    context.info(`${spec.Name} keeps ${portsText(spec)} until the proxies are deployed`);
  if (names.length === 0) return;
  const { services } = await readStack(stack, onManager, context);
  for (const { ID, Spec } of services.filter((service) => names.includes(service.Spec.Name))) {
    await changeService(onManager, ID, context, asInterimService);
    context.info(`${Spec.Name} stays until the proxies are deployed`);
  }
}

/** Changes the interim ports and services of other stacks than that of the current resource. */
export class Interims implements PortLender {
  /** The services whose ports were taken, as they were before. */
  private readonly taken: ServiceSpec[] = [];

  constructor(
    private readonly run: RunParts<'access' | 'stacks'>,
    private readonly access: ReleaseAccess,
    private readonly context: OperationContext,
  ) {}

  /** Takes interim ports away from other stacks, if the given services of `stack` are about to publish them. */
  async take(stack: string, specs: readonly ServiceSpec[]): Promise<void> {
    if (!specs.some(({ EndpointSpec }) => EndpointSpec?.Ports?.length)) return;
    // Interim services are left out here: the release removes them itself, as predecessors (predecessors.ts).
    const isInTheWay = (other: ServiceSpec): boolean =>
      stackOf(other) !== stack && !isInterimService(other) && specs.some((spec) => needsPortOf(other, spec));
    await this.end(isInTheWay, (spec) => this.taken.push(spec));
  }

  /**
   * Undoes {@link take} after the release of `stack` was undone.
   * @returns what has become of each port
   */
  async giveBack(stack: string, created: ReadonlySet<string>): Promise<string[]> {
    const lines: string[] = [];
    for (const former of this.taken.splice(0)) {
      // First removes the new services that have the port. After a failure they would otherwise stay, for their logs.
      const isInTheWay = ({ Spec }: ApiService): boolean => created.has(Spec.Name) && needsPortOf(former, Spec);
      try {
        await this.access.onManager((manager) => pruneServices(manager, stack, isInTheWay, this.context));
        await this.change(former, (spec) => withInterimPortsOf(former, spec));
        lines.push(`${former.Name} has ${portsText(former)} again`);
      } catch (error) {
        this.context.signal.throwIfAborted();
        lines.push(`${former.Name} didn’t get ${portsText(former)} back: ${messageOf(error)}`);
      }
    }
    return lines;
  }

  /**
   * Removes the chosen interim services, and the interim ports of the other chosen services. Only changes services of
   * this environment, and none of another guest or of the owner.
   */
  async end(isChosen: (spec: ServiceSpec) => boolean, onEnd?: (spec: ServiceSpec) => void): Promise<void> {
    const { access, context } = this;
    // One call at a time: each port of a service has a Claim resource, whose deletion calls this, and Pulumi deletes
    // them all at once.
    await this.run.access.mutexes.get('interim ports').run(context.signal, async () => {
      const services = await access.onManager(({ api }) => api.services({}, context));
      const ownServices = services.filter(({ Spec }) => guestOf(Spec) === this.run.access.guest);
      for (const service of ownServices.filter(({ Spec }) => isChosen(Spec))) {
        if (isInterimService(service.Spec)) await this.remove(service);
        else if (interimPorts(service.Spec).length > 0) await this.change(service.Spec, withoutInterimPorts);
        onEnd?.(service.Spec);
      }
    });
  }

  /** Changes the ports of a service. That is done as a restart, as swarm replaces the tasks for it. */
  private async change(spec: ServiceSpec, change: (now: ServiceSpec) => ServiceSpec): Promise<void> {
    const stack = stackOf(spec) ?? '';
    // A stack that Pulumi hasn't checked yet is restarted with the default limits, and without its registry logins.
    const settings = this.run.stacks.settingsSoFar.get(stack);
    const restart = { stack, names: [spec.Name], registries: settings?.registries, limits: settings, change };
    await restartServices(restart, this.access, this.context).catch((error: unknown) => {
      // Turns a refusal into a failure. A refusal would tell the caller that its own stack is unchanged, but that stack
      // may have changed already.
      if (!(error instanceof StepError) || error.code !== 'refused') throw error;
      throw new StepError({
        ...error.parts,
        code: 'failed',
        step: `changing its ${portsText(spec)}`,
        outcome: undefined,
      });
    });
  }

  private remove(service: ApiService): Promise<void> {
    const { access, context } = this;
    return access.withLock(`the removal of ${service.Spec.Name}`, async () => {
      const [guard] = await checkServices(({ ID }) => ID === service.ID, access, context);
      await guard?.secure({ leavesStopped: true });
      await access.onManager((manager) => removeService(manager, service, context));
      await guard?.record();
    });
  }
}

function needsPortOf(holder: ServiceSpec, spec: ServiceSpec): boolean {
  return interimPorts(holder).some((port) => publishes(spec, port));
}

function portsText(spec: ServiceSpec): string {
  const numbers = interimPorts(spec).map(({ PublishedPort }) => PublishedPort);
  return `${numbers.length === 1 ? 'port' : 'ports'} ${numbers.join(', ')}`;
}
