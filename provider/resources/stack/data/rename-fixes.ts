/** Says how a user gets past the guard for renames (renames.ts). */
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

export function overrideCommand({ agreements }: OperationContext, sources?: readonly string[]): string {
  return agreements.commandWith('SWARM_ALLOW_EMPTY_VOLUMES', agreements.upCommand, sources);
}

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

/** Returns the handler for a state that can't be read. */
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
