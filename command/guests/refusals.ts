/**
 * Two refusals between a swarm's owner and its guests: a guest can't run subcommands such as `off` that act on the
 * owner's machines, and the owner can't run `down` while guests still use the swarm.
 */
import type { Command } from 'commander';
import { Failure } from '../../core/errors';
import { outputsIn, type StoredResource } from '../../core/state/exported';
import { guestsRemain } from '../../core/swarm/guest-refusals';
import type { GuestRecord } from '../../core/swarm/guests';
import { readGuestRecords } from '../../operations/guests/records';
import { declaredSettings } from '../loss';
import { withEnvironment } from '../open';
import { encryptedResourcesOf, stateInFile } from '../project/pulumi/state';
import { guestAmong } from '../stored';
import { agreementsOf, type NamedEnvironment, targetOf } from '../target';

/** The subcommands that act on machines, or on the whole swarm. */
const FOR_OWNERS = ['off', 'on', 'update', 'repair', 'backup', 'restore', 'guests'];

/** Makes these subcommands of the program fail in a guest, before they do anything. */
export function reserveForOwners(program: Command): void {
  for (const command of program.commands.filter((one) => FOR_OWNERS.includes(one.name()))) {
    command.hook('preAction', (_, { processedArgs }) => {
      const target = targetOf(processedArgs[0] as string | undefined);
      const owner = ownerOf(target);
      if (owner === undefined) return;
      throw new Failure({
        cause: `${target.environment} is a guest of ${owner}, and \`${command.name()}\` acts on the whole swarm; nothing was changed`,
        fix: `run it in the project of ${owner}`,
      });
    });
  }
}

/**
 * Returns the owner of the swarm that a guest runs on; undefined if the environment is no guest. A guest's file names
 * the owner as `target`. For a guest that a user's program declares, only the state has it.
 */
function ownerOf(target: NamedEnvironment): string | undefined {
  const declared: Record<string, unknown> = declaredSettings(target);
  if (typeof declared.target === 'string') return declared.target;
  return guestAmong(knownResourcesOf(target))?.owner;
}

/**
 * Returns the resources of the state. A remote state takes a slow start of Pulumi, so it is only read if the file has
 * no nodes or machines, as with a user's program. Otherwise a remote state counts as empty.
 */
function knownResourcesOf(target: NamedEnvironment): StoredResource[] {
  const { nodes, machines } = declaredSettings(target);
  if (!nodes && !machines) return encryptedResourcesOf(target);
  return stateInFile(target)?.deployment?.resources ?? [];
}

/** True if the file has `guests: true`, or if the last `up` has exported the output `target` for guests. */
export function allowsGuests(target: NamedEnvironment): boolean {
  if (declaredSettings(target).guests === true) return true;
  return 'target' in outputsIn({ deployment: { resources: knownResourcesOf(target) } });
}

/**
 * Refuses `down` while the swarm has guests, unless SWARM_ALLOW_SERVICE_LOSS is set. The provider has the same check,
 * but only gets to it after the question to the user, and skips it if the machines are deleted.
 * @throws Failure (`held`)
 */
export async function requireNoGuests(target: NamedEnvironment): Promise<void> {
  const agreements = agreementsOf(target);
  if (agreements.has('SWARM_ALLOW_SERVICE_LOSS') || !allowsGuests(target)) return;
  // A swarm that doesn't answer must not keep anybody from deleting its machines.
  const records = await readRecords(target).catch(() => []);
  if (records.length > 0) throw guestsRemain(records, agreements);
}

async function readRecords(target: NamedEnvironment): Promise<GuestRecord[]> {
  return withEnvironment(target, {}, async (running) =>
    (await running.requireOwnSwarm()) ? readGuestRecords(running) : [],
  );
}
