/** Keeps an environment from changing another environment's swarm, and from deleting objects that it didn't create. */
import { type Agreements } from '../../core/agreements';
import { commandLine } from '../../core/command-line';
import { type ApiSwarm } from '../../core/docker/types';
import { Failure, withFix } from '../../core/errors';
import { markOf, ownerName, type Owner } from '../../core/swarm/owner';

/** The environment that wants to use a swarm. */
export interface Caller {
  owner: Owner;
  agreements: Agreements;
}

/** A swarm has the mark of another environment. */
export class ForeignSwarm extends Error {
  constructor(
    machine: string,
    readonly mark: string,
    owner: Owner,
    agreements: Agreements,
  ) {
    const { environment } = owner;
    const [project, other] = mark.split('/');
    const take = agreements.commandWith({ takeFrom: mark });
    super(
      withFix(
        `${machine} is in the swarm of the environment ${other ?? ''} of the project ${project ?? ''}, ` +
          `not of ${ownerName(owner)}; nothing was changed`,
        `give ${environment} machines of its own. A second copy of an application on the same swarm is a second ` +
          `stack in the file of ${other ?? ''}.`,
        `To hand the swarm over, run \`down --leave\` for ${mark}; if that environment was renamed or is gone: ${take}`,
        `To forget ${environment} and change nothing on the machines: ${leaveCommand(environment)}`,
      ),
    );
    this.name = 'ForeignSwarm';
  }
}

/** @param machine a manager of the swarm @throws ForeignSwarm */
export function assertOwnedBy({ owner, agreements }: Caller, machine: string, { Spec }: Pick<ApiSwarm, 'Spec'>): void {
  const mark = markOf(Spec);
  if (mark === undefined || mark === ownerName(owner) || mark === agreements.takeFrom) return;
  throw new ForeignSwarm(machine, mark, owner, agreements);
}

/**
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
