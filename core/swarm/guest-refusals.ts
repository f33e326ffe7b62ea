/** The refusals that keep the owner of a swarm and its guests from harming each other (guests.ts). */
import type { Agreements } from '../agreements';
import { commandLine } from '../command-line';
import { Failure } from '../errors';
import { printable } from '../text/printable';
import { guestNames, type GuestRecord, type HolderConflict, type OwnerKey } from './guests';

const KINDS = { stacks: 'stack', hostNames: 'host name' };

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

/** Returns the refusal of the owner's `destroy`. */
export function guestsRemain(records: readonly GuestRecord[], { environment }: Agreements): Failure {
  return new Failure({
    code: 'held',
    cause: `${environment} has guests, which would end with it: ${listOf(records)}; nothing was deleted`,
    fix: removalFix(environment),
  });
}

/** Returns the refusal of an owner's run that removes a key which guests need; undefined if they have all. */
export function missingOwnerKey(
  records: readonly GuestRecord[],
  offered: readonly OwnerKey[],
  { environment }: Agreements,
): Failure | undefined {
  const key = records.flatMap(({ needs }) => needs).find((one) => !offered.includes(one));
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
