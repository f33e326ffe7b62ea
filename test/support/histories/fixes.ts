/** Rule 6: finds the fix in what a command has printed. */
import { FIX_TO_START_EMPTY, TAKE_OVER } from './exceptions';
import { type CommandResult, ENVIRONMENT } from './project';
import { Violation } from './violation';

const COMMAND = String.raw`npx pulumi-swarm (up \w+(?: --refresh)?|restart \w+ [\w-]+)`;

/** False if a command has succeeded, or if `status` only reports a failed backup, which the last step of the repair repeats. */
export function needsFix({ status, text }: CommandResult): boolean {
  const isOnlyBackup = text.includes('backup failed') && !new RegExp(COMMAND).test(text);
  return status !== 0 && !isOnlyBackup;
}

/** Returns the command that a text gives for an empty start; or for a takeover; or else its first fix. */
export function fixIn(text: string): { words: string[]; startsEmpty: boolean } {
  const [, empty] = new RegExp(`${FIX_TO_START_EMPTY}${ENVIRONMENT}\\S* ${COMMAND}`).exec(text) ?? [];
  const [, first] = new RegExp(`fix: .*?${COMMAND}`).exec(text) ?? [];
  const [, takeover] = new RegExp(`${TAKE_OVER}=${ENVIRONMENT} ${COMMAND}`).exec(text) ?? [];
  const command = empty ?? takeover ?? (text.includes('fix: run `up` with --refresh') ? 'up --refresh' : first);
  if (command === undefined) throw new Violation(6, 'no command is printed as the fix');
  return { words: command.split(' '), startsEmpty: empty !== undefined };
}
