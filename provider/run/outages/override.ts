/** Environment variables that let one run continue without managers that can't be reached, or without volumes. */
import { hasAgreed, withAgreement } from '../../../core/agreements';
import { commandLine, page } from '../../../core/command-line';
import { withFix } from '../../../core/errors';
import { environmentOf } from '../../../core/state/urn';
import { harmsText, type Harm } from '../../../core/swarm/takeover/harm';
import { type OperationContext } from '../../protocol/resource';

/** Returns true if the user lets nodes leave with the only copy of a volume. */
export function allowsVolumeLoss(urn: string): boolean {
  return hasAgreed('SWARM_ALLOW_VOLUME_LOSS', environmentOf(urn));
}

/** Set by `make down` to the name of an environment whose machines are deleted too. */
const MACHINES_GO = 'SWARM_MACHINES_GO';

/** Returns true if this run also deletes the machines, so that a failed removal from a machine does not matter. */
export function areMachinesDeleted(urn: string): boolean {
  return process.env[MACHINES_GO] === environmentOf(urn);
}

/** Returns true if the user allows this run to continue without the managers that can't be reached. */
export function allowsLostManagers(urn: string): boolean {
  return hasAgreed('SWARM_ALLOW_QUORUM_LOSS', environmentOf(urn));
}

/** Returns true if the user allows the loss of quorum, and logs a warning then. @param cause what would lose it */
export function allowsQuorumLoss(cause: string, { urn, warn }: Pick<OperationContext, 'urn' | 'warn'>): boolean {
  const accepted = allowsLostManagers(urn);
  if (accepted) warn(`continuing without the managers that can’t be reached, as requested: ${cause}`);
  return accepted;
}

/**
 * Returns how to continue without the managers that can't be reached, as the end of a fix.
 * @param urn URN of any resource of the environment: `urn:pulumi:<environment>::…`
 */
export function overrideHint(urn: string): string {
  const environment = environmentOf(urn);
  const command = withAgreement('SWARM_ALLOW_QUORUM_LOSS', environment, commandLine('up', environment));
  return `, or continue without them if they are permanently lost: ${command}`;
}

/** Set to the name of the environment to accept what a takeover does to a swarm or a machine. */
const TAKEOVER = 'SWARM_ALLOW_TAKEOVER';

/** Returns true if the user accepts what a takeover does. */
export function allowsTakeover(urn: string): boolean {
  return hasAgreed(TAKEOVER, environmentOf(urn));
}

/** Returns how to accept a takeover, as the end of a fix. */
export function takeoverHint(urn: string): string {
  const environment = environmentOf(urn);
  return withAgreement(TAKEOVER, environment, commandLine('up', environment));
}

/**
 * Refuses harm to what was there before, unless the user accepts it.
 * @param unchanged what the refusal leaves as it is, such as `nothing was changed`
 */
export function assertHarmless(
  harms: readonly Harm[],
  unchanged: string,
  { urn, warn }: Pick<OperationContext, 'urn' | 'warn'>,
): void {
  if (harms.length === 0) return;
  const list = harmsText(harms);
  if (allowsTakeover(urn)) {
    warn(`changing existing services or settings, as ${TAKEOVER} allows:\n${list}`);
    return;
  }
  throw new Error(
    withFix(
      `this run would change existing services or settings; ${unchanged}\n\n${list}\n`,
      `add what you want to keep to your files (${page('import.md')}); or accept all these changes: ${takeoverHint(urn)}`,
    ),
  );
}
