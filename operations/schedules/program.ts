/** The program on each manager that starts scheduled jobs and records their results. */
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import calendar from './program/calendar.sh';
import main from './program/main.sh';
import runs from './program/runs.sh';
import service from './program/service.sh';

export const PROGRAM_TEXT = ['#!/bin/bash\n# Written by Pulumi.', calendar, service, runs, main].join('\n').trimEnd();

/** A step asks the engine up to four times, and waits 30 s for each answer. */
const STEP_SECONDS = 130;

/**
 * Runs a command of program/main.sh. Sends the program along, so that it works on a manager without a timer.
 * @returns its output
 * @throws StepError if it fails
 */
export async function runScheduler(
  ssh: Pick<SshConnection, 'run'>,
  step: string,
  words: readonly ['start' | 'follow' | 'next', ...(string | number)[]],
  signal: AbortSignal,
): Promise<string> {
  const { command, stdin } = scriptCall({ shell: 'bash', text: PROGRAM_TEXT, parameters: words.map(String) });
  return (await ssh.run(step, command, { stdin, timeoutSeconds: STEP_SECONDS, signal })).trim();
}
