/**
 * Finds the services of other stacks that make way for a stack. Its release removes them as late as it can, and creates them
 * again if it fails.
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

  private async hasLeft(spec: ServiceSpec): Promise<boolean> {
    const stack = stackOf(spec);
    const { stacks, handOver } = this.run;
    const { name, clusterId = '', round } = this.successor;
    const { urn } = this.context;
    if (guestOf(spec) !== this.run.access.guest) return false;
    if (isInterimService(spec) && stack !== name) return true;
    if (stack === undefined || stacks.has(stack) || !stacks.isCompleteFor(urn)) return false;
    if (handOver.replacedBy(name).includes(stack)) return true;
    // After a failed run the claims have already moved. Only the state then tells the stack from one deployed by hand.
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
