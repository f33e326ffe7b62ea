/**
 * "Gives up" a dead machine that the user has taken out of the environment file. Its resources are then deleted without
 * a login: none of them waits for the machine, or advises the user to check it. provider.ts calls {@link giveUpIfDown}
 * before it deletes a resource of a machine.
 */
import { hasCode } from '../../../core/errors';
import { type MachineEndpoint } from '../../../core/swarm/endpoints';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../run';
import { UNREACHABLE_CODES } from './unreachable';

type GivingUp = RunParts<'environment' | 'failures'>;

/**
 * Time for one short attempt to log in. A node is also Down if only its Docker is stopped. Such a machine answers at
 * once, and is cleaned up like any other.
 */
const LOGIN_SECONDS = 2;

/** Gives a machine up if it has left the environment, the swarm reports it as Down, and it doesn't answer. */
export async function giveUpIfDown(
  run: GivingUp & RunParts<'downNodes'>,
  machine: MachineEndpoint,
  context: OperationContext,
): Promise<void> {
  const { name } = machine;
  if (!hasLeft(run, name) || isGivenUp(run, name) || !(await run.downNodes.isDown(name, context))) return;
  await run.downNodes.logIn(machine, context, LOGIN_SECONDS).catch((error: unknown) => {
    // The resource that needs the machine reports other errors, such as another host key.
    if (UNREACHABLE_CODES.some((code) => hasCode(error, code))) giveUp(run, name);
  });
}

/** Keeps the rest of the run from trying a machine, unless the environment still has it. */
export function giveUp(run: GivingUp, name: string): void {
  if (hasLeft(run, name)) run.failures.record('machine', name, givenUpText(name));
}

export function isGivenUp({ failures }: RunParts<'failures'>, name: string): boolean {
  return failures.ofMachine(name) === givenUpText(name);
}

export function givenUpText(name: string): string {
  return `${name} doesn’t answer, and is removed without a login`;
}

/**
 * True if the environment file no longer has the machine. False in a destroy, which doesn't know the file's machines.
 */
function hasLeft({ environment }: GivingUp, name: string): boolean {
  return environment.declaration?.machines.every((machine) => machine.name !== name) ?? false;
}
