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

/** Milliseconds for Pulumi to begin the deletion of a stack. It never does after a failure in another provider. */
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
  /** Only in `check`. One of them may take the place of `stacks`. */
  lists?: string[];
}

/**
 * Records in the state which stack uses an exclusive resource. Pulumi deletes resources at the end of a run, so a new
 * stack could never get the network of a stack that it replaces. When that moves away from a removed stack, its Claim is
 * replaced, and before that Pulumi deletes the stack that depends on it. A port or volume needs no such deletion, which a
 * failed run couldn't undo: the release of the new stack takes it. When a resource moves away from a stack that stays,
 * that stack releases it in its own update, and the new one waits for it.
 */
export class ClaimResource implements Resource<ClaimInputs, ClaimOutputs> {
  readonly token = 'swarm:index:Claim';
  /** The declared stacks by each stack whose claim was checked. */
  private readonly declaredWith = new Map<string, ListedStacks['dependencies']>();

  constructor(
    private readonly run: RunParts<'access' | 'checked' | 'environment' | 'failures' | 'handOver' | 'stacks'>,
  ) {}

  check({ name, stack, stacks, lists }: PreviewInputs<ClaimInputs>): CheckResult {
    if (stacks === undefined && lists === undefined)
      return { failures: [{ property: 'stacks', reason: 'is missing' }] };
    if (isResolved(name)) this.run.stacks.addClaim(name);
    // The old stack is deleted before its successor is checked.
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
      if (replace) this.run.handOver.addSuccessor(outputs.stack, stack);
      else this.run.handOver.addReplacement(stack, outputs.stack);
    }
    return { changes: valueDiff('stack', outputs.stack, stack, { replace }), deleteBeforeReplace: true };
  }

  preview(
    { name, stack }: PreviewInputs<ClaimInputs>,
    old?: Existing<ClaimInputs, ClaimOutputs>,
  ): WithUnknowns<ClaimOutputs> {
    if (old && isResolved(stack)) this.assertPasses(old.outputs, stack);
    return { name, stack };
  }

  async create({ name, stack }: ClaimInputs): Promise<{ id: string; outputs: ClaimOutputs }> {
    return Promise.resolve({ id: name, outputs: { name, stack } });
  }

  async update({ outputs }: Existing<ClaimInputs, ClaimOutputs>, { name, stack }: ClaimInputs): Promise<ClaimOutputs> {
    this.assertPasses(outputs, stack);
    return Promise.resolve({ name, stack });
  }

  /** A Claim exists in the state only. */
  async read(old: Found<ClaimInputs, ClaimOutputs>): Promise<Found<ClaimInputs, ClaimOutputs>> {
    return Promise.resolve(old);
  }

  /**
   * Of several claims of a stack, Pulumi lets only the first wait for its deletion. If that is refused, the others must stay
   * with it, too.
   */
  async delete(
    { outputs: { name, stack } }: Existing<ClaimInputs, ClaimOutputs>,
    context: OperationContext,
  ): Promise<void> {
    const { run } = this;
    if (!run.handOver.hasSuccessor(stack)) return this.closeInterimPort(name, context);
    const wait = { machine: name, step: `the removal of the stack ${stack}` };
    const deadline = Date.now() + START_MS;
    await pollUntilDone(wait, context, (): Promise<Observation<true>> => {
      const isLeaving = run.handOver.isLeaving(stack);
      const isTimeUp = run.failures.isRunEnding || Date.now() > deadline;
      const isLate = isLeaving && !run.handOver.isPending(stack) && isTimeUp;
      if (isLate || run.failures.names('stack').includes(stack)) {
        run.failures.isRunEnding = true;
        run.failures.abandonWaitIfEnding(wait, context);
      }
      return Promise.resolve(isLeaving ? { pending: 'not removed yet' } : { done: true });
    });
  }

  /**
   * A port may have been kept for a site that has left the program since. Pulumi deletes its claim in the first run that
   * succeeds, before the port's old firewall rule.
   */
  private async closeInterimPort(claim: string, context: OperationContext): Promise<void> {
    const { run } = this;
    const { settingsSoFar: stacks } = run.stacks;
    const [swarm] = stacks.values();
    if (!swarm || !claim.startsWith('port ') || !isOfEnvironment(context.urn)) return;
    await new Interims(run, dataAccess(run, swarm, context), context).end(
      (spec) => stacks.has(stackOf(spec) ?? '') && claimsOf(spec).includes(claim),
    );
  }

  /** @throws StepError if the stack that uses it is updated after the new one, which would wait forever */
  private assertPasses({ name, stack: holder }: ClaimOutputs, stack: string): void {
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
 * True if the new stack can find and remove the services that have the resource. A network outlasts its services, a folder
 * may hide behind a volume's options, and the names of a program's own claims may mean anything.
 */
function isTakenByRelease(claim: string, urn: string): boolean {
  return /^(port|volume) /.test(claim) && isOfEnvironment(urn);
}
