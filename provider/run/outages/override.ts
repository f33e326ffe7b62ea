/**
 * Decides whether a run continues where it would normally stop. There are three cases: the machines are being deleted
 * anyway; the user has agreed to go on without lost managers; or the user has agreed to change services and settings
 * that the environment didn't create.
 */
import { type Agreements } from '../../../core/agreements';
import { page } from '../../../core/command-line';
import { Failure } from '../../../core/errors';
import { environmentOf } from '../../../core/state/urn';
import { harmsText, type Harm } from '../../../core/swarm/takeover/harm';
import { type OperationContext } from '../../protocol/resource';

/** Set by `down` to the name of an environment whose machines are deleted too. */
const MACHINES_GO = 'SWARM_MACHINES_GO';

/** Returns true if this run also deletes the machines, so that a failed removal from a machine does not matter. */
export function areMachinesDeleted(urn: string): boolean {
  return process.env[MACHINES_GO] === environmentOf(urn);
}

/** Returns true if the user allows the loss of quorum, and logs a warning then. @param cause what would lose it */
export function allowsQuorumLoss(
  cause: string,
  { agreements, warn }: Pick<OperationContext, 'agreements' | 'warn'>,
): boolean {
  const accepted = agreements.has('SWARM_ALLOW_QUORUM_LOSS');
  if (accepted) warn(`continuing without the managers that can’t be reached, as requested: ${cause}`);
  return accepted;
}

/** Returns how to continue without the managers that can't be reached, as the end of a fix. */
export function overrideHint(agreements: Agreements): string {
  return `, or continue without them if they are permanently lost: ${agreements.commandWith('SWARM_ALLOW_QUORUM_LOSS')}`;
}

/**
 * Refuses a run that would harm services or settings which the environment didn't create, as by dropping a node's
 * label. If the user has agreed, only warns.
 * @param unchanged what the refusal leaves as it is, such as `nothing was changed`
 */
export function assertHarmless(
  harms: readonly Harm[],
  unchanged: string,
  { agreements, warn }: Pick<OperationContext, 'agreements' | 'warn'>,
): void {
  if (harms.length === 0) return;
  const list = harmsText(harms);
  if (agreements.has('SWARM_ALLOW_TAKEOVER')) {
    warn(`changing existing services or settings, as SWARM_ALLOW_TAKEOVER allows:\n${list}`);
    return;
  }
  throw new Failure({
    cause: `this run would change existing services or settings; ${unchanged}\n\n${list}\n`,
    fix: `add what you want to keep to your files (${page('import.md')}); or accept all these changes: ${agreements.commandWith('SWARM_ALLOW_TAKEOVER')}`,
  });
}
