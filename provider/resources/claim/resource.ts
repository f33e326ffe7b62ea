/** `swarm:index:Claim`: an exclusive resource, such as a published port, which only one stack at a time can use. */
import { StepError } from '../../../core/errors';
import { isOfEnvironment } from '../../../core/state/urn';
import { type ListedStacks } from '../../../core/swarm/data/volumes/listed-stacks';
import { stackOf } from '../../../core/swarm/specs';
import { pollUntilDone, type Observation } from '../../../operations/access/wait';
import {
  type CheckResult,
  type Diff,
  type DiffContext,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import { getResolved, isResolved, valueDiff } from '../../run/inputs';
import { dataAccess } from '../../run/node-access';
import { type RunParts } from '../../run/run';
import { Interims } from '../stack/hand-over/interim';
import { claimsOf } from '../stack/hand-over/predecessors';

/**
 * How long `delete` waits for Pulumi to begin the deletion of a stack, in milliseconds. After a failure in another
 * provider, Pulumi never begins it.
 */
const START_MS = 30_000;

export interface ClaimOutputs {
  /** Name of the exclusive resource, such as `port 8080/tcp`. */
  name: string;
  /** Name of the stack that uses it. */
  stack: string;
}

export interface ClaimInputs extends ClaimOutputs {
  /** All declared stacks, each with the names of the stacks that it depends on. */
  stacks?: Record<string, string[]>;
  /**
   * Ids of the lists of declared stacks that the program has sent to the provider; an alternative to `stacks`. Only
   * `check` gets them, and they aren't stored.
   */
  lists?: string[];
}

/**
 * Records in the state which stack uses an exclusive resource: a port, volume, network or folder. It exists to order
 * the stacks, as Pulumi by itself deletes an old stack only at the end of a run.
 *
 * Suppose that the resource moves from the stack `shop` to the stack `blog`:
 * - If `shop` stays, it releases the resource in its own update, and `blog` waits for that (run/hand-over.ts).
 * - If `shop` is removed and the resource is a port or volume, the release of `blog` takes it from `shop`. That needs
 *   no early deletion of `shop`, which a failed run couldn't undo.
 * - If `shop` is removed and the resource is anything else, the Claim is replaced. Pulumi then first deletes `shop`,
 *   which depends on the Claim.
 */
export class ClaimResource implements Resource<ClaimInputs, ClaimOutputs> {
  readonly token = 'swarm:index:Claim';
  /**
   * All declared stacks with their dependencies, by the stack of each checked claim. `diff` needs them, but gets no
   * `lists`.
   */
  private readonly declaredWith = new Map<string, ListedStacks['dependencies']>();

  constructor(
    private readonly run: RunParts<'access' | 'checked' | 'environment' | 'failures' | 'handOver' | 'stacks'>,
  ) {}

  check({ name, stack, stacks, lists }: PreviewInputs<ClaimInputs>): CheckResult {
    if (stacks === undefined && lists === undefined)
      return { failures: [{ property: 'stacks', reason: 'is missing' }] };
    if (isResolved(name)) this.run.stacks.addClaim(name);
    // A claim announces all declared stacks, as Pulumi deletes an old stack before it checks the successor.
    const listed = this.run.stacks.useLists(getResolved(lists) ?? []);
    const declared = getResolved(stacks) ?? listed.find(({ dependencies }) => dependencies)?.dependencies;
    if (declared) {
      this.run.stacks.addDependencies(declared);
      this.run.handOver.expect(Object.keys(declared));
    }
    if (isResolved(stack)) this.declaredWith.set(stack, declared);
    return { failures: [], derived: { lists: undefined } };
  }

  diff(
    { outputs }: Existing<ClaimInputs, ClaimOutputs>,
    { stack, stacks }: PreviewInputs<ClaimInputs>,
    { urn }: DiffContext,
  ): Diff {
    const declared = getResolved(stacks) ?? this.declaredWith.get(getResolved(stack) ?? '');
    const isHolderGone = declared !== undefined && !Object.hasOwn(declared, outputs.stack);
    const replace = isHolderGone && !isTakenByRelease(outputs.name, urn);
    if (isHolderGone && isResolved(stack)) {
      // A successor starts after the old stack is deleted. A replacement takes the port or volume in its own release.
      if (replace) this.run.handOver.addSuccessor(outputs.stack, stack);
      else this.run.handOver.addReplacement(stack, outputs.stack);
    }
    return { changes: valueDiff('stack', outputs.stack, stack, { replace }), deleteBeforeReplace: true };
  }

  preview(
    { name, stack }: PreviewInputs<ClaimInputs>,
    old?: Existing<ClaimInputs, ClaimOutputs>,
  ): WithUnknowns<ClaimOutputs> {
    if (old && isResolved(stack)) this.assertHolderUpdatesFirst(old.outputs, stack);
    return { name, stack };
  }

  async create({ name, stack }: ClaimInputs): Promise<{ id: string; outputs: ClaimOutputs }> {
    return Promise.resolve({ id: name, outputs: { name, stack } });
  }

  async update({ outputs }: Existing<ClaimInputs, ClaimOutputs>, { name, stack }: ClaimInputs): Promise<ClaimOutputs> {
    this.assertHolderUpdatesFirst(outputs, stack);
    return Promise.resolve({ name, stack });
  }

  /** A Claim exists in the state only. */
  async read(old: Found<ClaimInputs, ClaimOutputs>): Promise<Found<ClaimInputs, ClaimOutputs>> {
    return Promise.resolve(old);
  }

  /**
   * If the claim is being replaced, waits until its old stack is removed, and fails if that removal fails. Of several
   * claims of a stack, Pulumi lets only the first wait for the stack's deletion. But if the deletion is refused, all of
   * them must stay in the state with the stack.
   */
  async delete(
    { outputs: { name, stack } }: Existing<ClaimInputs, ClaimOutputs>,
    context: OperationContext,
  ): Promise<void> {
    const { run } = this;
    // If no other stack waits for this stack's removal, the claim is deleted for good, not replaced.
    if (!run.handOver.hasSuccessor(stack)) return this.closeInterimPort(name, context);
    const wait = { machine: name, step: `the removal of the stack ${stack}` };
    const deadline = Date.now() + START_MS;
    await pollUntilDone(wait, context, (): Promise<Observation<true>> => {
      // The stack is leaving from the `diff` that announces its deletion until that has ended, and pending only while
      // the deletion runs.
      const isLeaving = run.handOver.isLeaving(stack);
      const isTimeUp = run.failures.isRunEnding || Date.now() > deadline;
      const hasNotBegun = isLeaving && !run.handOver.isPending(stack);
      if ((hasNotBegun && isTimeUp) || run.failures.names('stack').includes(stack)) {
        run.failures.isRunEnding = true;
        run.failures.abandonWaitIfEnding(wait, context);
      }
      return Promise.resolve(isLeaving ? { pending: 'not removed yet' } : { done: true });
    });
  }

  /**
   * Closes an interim port: one that a service has given up, but still publishes until the proxies serve its site
   * (core/https/interim.ts). That site may have left the program since. Pulumi deletes the port's claim in the first
   * run that succeeds, before the port's old firewall rule.
   */
  private async closeInterimPort(claim: string, context: OperationContext): Promise<void> {
    const { run } = this;
    const { settingsSoFar: stacks } = run.stacks;
    // The settings of any declared stack say how to reach the swarm.
    const [swarm] = stacks.values();
    if (!swarm || !claim.startsWith('port ') || !isOfEnvironment(context.urn)) return;
    await new Interims(run, dataAccess(run, swarm, context), context).end(
      (spec) => stacks.has(stackOf(spec) ?? '') && claimsOf(spec).includes(claim),
    );
  }

  /**
   * @throws StepError if the stack that has the resource depends on the new stack, which would then wait for it forever
   */
  private assertHolderUpdatesFirst({ name, stack: holder }: ClaimOutputs, stack: string): void {
    if (!this.run.stacks.dependsOn(holder, stack)) return;
    throw new StepError({
      subject: `stack ${stack}`,
      step: `taking over ${name}`,
      cause: `the stack ${holder} still uses it, but depends on ${stack} and is only updated after it`,
      fix: `remove it from ${holder} in a separate run first`,
    });
  }
}

/**
 * True for a port or volume of an Environment: the new stack's release can find and remove the services that have it.
 * That doesn't work for the rest. A network outlasts its services, a folder may hide behind a volume's options, and the
 * names of a program's own claims may mean anything.
 */
function isTakenByRelease(claim: string, urn: string): boolean {
  return /^(port|volume) /.test(claim) && isOfEnvironment(urn);
}
