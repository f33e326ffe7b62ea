/**
 * Keeps an environment from changing another environment's swarm, and from deleting objects that it didn't create.
 * A swarm's "mark" is a label with the name of its owner, such as `shop/production` (core/swarm/owner.ts).
 */
import { type Agreements } from '../../core/agreements';
import { commandLine } from '../../core/command-line';
import { type ApiSwarm } from '../../core/docker/types';
import { Failure, withFix } from '../../core/errors';
import { markOf, ownerName, type Owner } from '../../core/swarm/owner';

/** The environment that wants to use a swarm. */
export interface Caller {
  owner: Owner;
  /** What the user has allowed for this run, such as taking the swarm from another owner (`takeFrom`). */
  agreements: Agreements;
  /** For a guest, the name of the swarm's owner. */
  guestOf?: string;
}

/** A swarm has the mark of another environment. */
export class ForeignSwarm extends Error {
  constructor(
    machine: string,
    readonly mark: string,
    caller: Caller,
  ) {
    const { owner, guestOf } = caller;
    const [project = '', environment = ''] = mark.split('/');
    const cause =
      `${machine} is in the swarm of the environment ${environment} of the project ${project}, ` +
      `not of ${guestOf ?? ownerName(owner)}; nothing was changed`;
    const forget = `To forget ${owner.environment} and change nothing on the machines: ${leaveCommand(owner.environment)}`;
    super(
      guestOf === undefined
        ? withFix(cause, ...ownerFixes(mark, caller), forget)
        : withFix(cause, `if ${guestOf} was renamed, make ${mark} the target`, forget),
    );
    this.name = 'ForeignSwarm';
  }
}

function ownerFixes(mark: string, { owner, agreements }: Caller): [string, string] {
  const take = agreements.commandWith({ takeFrom: mark });
  return [
    `give ${owner.environment} machines of its own, or make it a guest of that swarm with \`target: ${mark}\``,
    `To hand the swarm over, run \`down --leave\` for ${mark}; if that environment was renamed or is gone: ${take}`,
  ];
}

/**
 * Accepts a swarm without a mark, with the caller's own mark, or with the mark from which the user has agreed to take
 * it. For a guest, a mark has to be its owner's.
 * @param machine a manager of the swarm, for the message
 * @throws ForeignSwarm
 */
export function assertOwnedBy(caller: Caller, machine: string, { Spec }: Pick<ApiSwarm, 'Spec'>): void {
  const { owner, agreements, guestOf } = caller;
  const mark = markOf(Spec);
  const accepted = guestOf === undefined ? [ownerName(owner), agreements.takeFrom] : [guestOf];
  if (mark !== undefined && !accepted.includes(mark)) throw new ForeignSwarm(machine, mark, caller);
}

/**
 * Returns the refusal of a run that would remove the swarm, and with it objects that aren't the environment's.
 * @param foreign the objects that the environment didn't create, such as `service notes`
 * @param action the refused command
 */
export function serviceLossError(agreements: Agreements, foreign: readonly string[], action: 'up' | 'down'): Error {
  const { environment } = agreements;
  const count = foreign.length === 1 ? '1 object' : `${foreign.length} objects`;
  const [keep, again] =
    action === 'down'
      ? [
          `forget ${environment} and leave the swarm running: ${leaveCommand(environment)}`,
          commandLine('down', environment),
        ]
      : ['save the data that you need, and remove each listed object by hand', commandLine('up', environment)];
  return new Failure({
    cause: `removing the swarm would delete ${count} that ${environment} didn’t create: ${foreign.join(', ')}; no node was removed`,
    fix: [keep, `or accept the loss: ${agreements.commandWith('SWARM_ALLOW_SERVICE_LOSS', again)}`],
  });
}

function leaveCommand(environment: string): string {
  return commandLine('down', environment, '--leave');
}
