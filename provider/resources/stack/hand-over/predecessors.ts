/**
 * Finds the "predecessors" of a stack that is about to be deployed: the services of other stacks that have one of its
 * ports or volumes, and are no longer declared. For example, after `shop` is renamed to `store`, `shop_web` still
 * publishes port 8080. The release of `store` removes it as late as it can, and creates it again if the release fails.
 */
import { type ApiService, type ServiceSpec } from '../../../../core/docker/types';
import { messageOf, StepError } from '../../../../core/errors';
import { isInterimService } from '../../../../core/https/interim';
import { guestOf } from '../../../../core/swarm/guests';
import { stackOf, storageOf } from '../../../../core/swarm/specs';
import { type OperationContext } from '../../../protocol/resource';
import { type RunParts } from '../../../run/run';
import { type StackInputs } from '../state/properties';
import { StoredStacks } from '../state/stored-stacks';

/** The stack that is deployed. Its `claims` name what only one stack can use, such as `port 8080/tcp`. */
export type Successor = Pick<StackInputs, 'name'> & Partial<Pick<StackInputs, 'clusterId' | 'claims' | 'round'>>;

export class Predecessors {
  private readonly stored: StoredStacks;

  constructor(
    private readonly successor: Successor,
    private readonly run: RunParts<'access' | 'guests' | 'handOver' | 'stacks' | 'state'>,
    private readonly context: OperationContext,
  ) {
    this.stored = new StoredStacks(run.state, run.guests);
  }

  /** Returns the services that have a port or volume of the successor, and have left the program. */
  async among(services: readonly ApiService[]): Promise<ApiService[]> {
    const { claims = [] } = this.successor;
    const holders = services.filter(({ Spec }) => claimsOf(Spec).some((claim) => claims.includes(claim)));
    const haveLeft = await Promise.all(holders.map(({ Spec }) => this.hasLeft(Spec)));
    return holders.filter((_, index) => haveLeft[index]);
  }

  /**
   * True for an interim service of another stack (interim.ts), and for a service of a stack that was removed from the
   * program. False for a service that was deployed by hand, or by another environment.
   */
  private async hasLeft(spec: ServiceSpec): Promise<boolean> {
    const stack = stackOf(spec);
    const { stacks, handOver } = this.run;
    const { name, clusterId = '', round } = this.successor;
    const { urn } = this.context;
    if (guestOf(spec) !== this.run.access.guest) return false;
    if (isInterimService(spec) && stack !== name) return true;
    // Without the list of all declared stacks, a stack that Pulumi hasn't checked yet would look removed.
    if (stack === undefined || stacks.has(stack) || !stacks.isCompleteFor(urn)) return false;
    if (handOver.replacedBy(name).includes(stack)) return true;
    // The Claim resources only show the replacement in the run in which they move. After a failed run, only the state
    // tells a removed stack from one that was deployed by hand.
    const stored = await this.stored.beside(urn, clusterId, round).catch((error: unknown) => {
      throw new StepError({
        subject: `stack ${name}`,
        step: `finding out whether it replaces the stack ${stack}`,
        outcome: 'nothing was changed',
        cause: `the state can’t be read: ${messageOf(error)}`,
        fix: 'run it again when `pulumi stack export` works',
      });
    });
    return Object.hasOwn(stored, stack);
  }
}

/** Lists the ports and volumes of a service by the names of their claims, such as `port 8080/tcp`. */
export function claimsOf({ EndpointSpec, TaskTemplate }: ServiceSpec): string[] {
  const ports = (EndpointSpec?.Ports ?? []).map(({ PublishedPort, Protocol }) => `port ${PublishedPort}/${Protocol}`);
  return [...ports, ...storageOf(TaskTemplate)];
}
