/**
 * Texts for the refusals of the guard for renames (renames.ts), which say how to keep the data or start without it. A
 * "switch" is a service that would mount another volume than before at the same path, such as `store_data` instead of
 * `shop_data` after its stack was renamed.
 */
import { messageOf, StepError } from '../../../../core/errors';
import { environmentOf, isOfSeparateStack } from '../../../../core/state/urn';
import type { StackOutlines } from '../../../../core/swarm/data/volumes/outline';
import {
  keepingLine,
  serviceNameOf,
  switchOptOut,
  type VolumeSwitch,
} from '../../../../core/swarm/data/volumes/switches';
import type { OperationContext } from '../../../protocol/resource';

/**
 * Returns the command that lets services start on empty volumes.
 * @param sources the volumes or folders whose data is given up
 */
export function overrideCommand({ agreements }: OperationContext, sources?: readonly string[]): string {
  return agreements.commandWith('SWARM_ALLOW_EMPTY_VOLUMES', agreements.upCommand, sources);
}

/** Returns the edits with which the services keep their data. */
export function keepingFix(switches: readonly VolumeSwitch[], { urn }: OperationContext): string {
  const renamed = isOfSeparateStack(urn) ? switches.find(({ from, to }) => from.stack !== to.stack) : undefined;
  const byName = renamed ? `; or, if you have renamed the ComposeStack, give it \`name: '${renamed.from.stack}'\`` : '';
  return `to keep the data, ${switches.map(keepingLine).join(', and ')}${byName}${switches.map(switchOptOut).join('')}`;
}

/**
 * Keeps the names of both stacks, their services and their volume keys unmasked, so that the user can copy the fix. A
 * volume's `name` is left out, as it may be secret.
 */
export function revealNames(switches: readonly VolumeSwitch[], context: OperationContext): void {
  const names = switches.flatMap(({ from, to }) => [
    from.stack,
    to.stack,
    serviceNameOf(from),
    serviceNameOf(to),
    from.key,
    to.key,
  ]);
  context.reveal?.(names);
}

/**
 * Returns the handler for a failure to read the state. It refuses the deployment, unless the user allows empty volumes:
 * then it returns no stored stacks.
 */
export function unlessAllowed(stack: string, context: OperationContext): (error: unknown) => StackOutlines {
  return (error) => {
    if (context.agreements.has('SWARM_ALLOW_EMPTY_VOLUMES')) return {};
    throw new StepError({
      subject: `stack ${stack}`,
      step: 'reading from the state whether it replaces a stack with data',
      outcome: 'nothing was changed',
      cause: messageOf(error),
      fix: `run it where \`pulumi stack export --stack ${environmentOf(context.urn)}\` works; or skip this check: ${overrideCommand(context)}`,
    });
  };
}
