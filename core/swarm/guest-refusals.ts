/**
 * The errors that keep the owner of a swarm and its guests from harming each other. A guest is an environment that
 * deploys to the swarm of another one, the owner (guests.ts). `agreements` has the environment's name, and builds the
 * command with which the user can agree to a takeover.
 */
import type { Agreements } from '../agreements';
import { commandLine } from '../command-line';
import { Failure } from '../errors';
import { printable } from '../text/printable';
import { guestNames, type GuestRecord, type HolderConflict, type OwnerKey } from './guests';

const KINDS = { stacks: 'stack', hostNames: 'host name' };

/** Returns the refusal of a run that declares stacks or host names which belong to another environment. */
export function heldByOthers(conflicts: readonly HolderConflict[], agreements: Agreements): Failure {
  const lines = conflicts.map(({ kind, name, holder }) => printable(`the ${KINDS[kind]} ${name} belongs to ${holder}`));
  const holder = printable(conflicts[0]?.holder ?? '');
  const hasStack = conflicts.some(({ kind }) => kind === 'stacks');
  const takeOver = `to take it over with its data, as after a move or a rename: ${agreements.commandWith({ takeFrom: holder })}`;
  return new Failure({
    code: 'held',
    cause: `${lines.join('; ')}; nothing was changed`,
    fix: [`choose another name, or remove it from ${holder} first`, ...(hasStack ? [takeOver] : [])],
  });
}

/** Returns the refusal of the owner's `destroy` while the swarm still has guests. */
export function guestsRemain(records: readonly GuestRecord[], { environment }: Agreements): Failure {
  return new Failure({
    code: 'held',
    cause: `${environment} has guests, which would end with it: ${listOf(records)}; nothing was deleted`,
    fix: removalFix(environment),
  });
}

/**
 * Returns the refusal of an owner's run that removes a key of the environment file, such as `https`, which a guest
 * needs; undefined if no needed key is missing.
 * @param offered the keys that the owner has after this run
 */
export function missingOwnerKey(
  records: readonly GuestRecord[],
  offered: readonly OwnerKey[],
  { environment }: Agreements,
): Failure | undefined {
  const key = records.flatMap(({ needs }) => needs).find((needed) => !offered.includes(needed));
  if (key === undefined) return undefined;
  const users = records.filter(({ needs }) => needs.includes(key));
  return new Failure({
    code: 'held',
    cause: `${environment} no longer has \`${key}\`, which its guests need: ${listOf(users)}; nothing was changed`,
    fix: [`keep \`${key}\``, `or ${removalFix(environment)}`],
  });
}

function listOf(records: readonly GuestRecord[]): string {
  return printable(guestNames(records).join(', '));
}

function removalFix(environment: string): string {
  return `run \`down\` for each guest in its own project; without its state: ${commandLine('guests', 'remove', environment)} <guest>`;
}
