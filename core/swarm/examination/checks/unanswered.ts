/**
 * Have the scripts of all other checks ended in time on the machine? A script that hasn't is a fault, as a machine of
 * unknown state doesn't count as healthy. `questions` describes those scripts, such as "how full its disks are".
 */
import { commandLine } from '../../../command-line';
import { usageCells } from '../../../hosts/usage';
import type { Check } from '../evidence';

export const unanswered: Check = {
  judge({ name, answers: { unanswered: questions, limitSeconds, usage } }, { environment }) {
    if (questions.length === 0) return undefined;
    const [, , load] = usageCells(usage);
    return {
      cause: `it hasn’t said within ${limitSeconds} s ${questions.join(', or ')}; its load is ${load}`,
      fix: `look for a disk that hangs, or for too much work: ${commandLine('ssh', environment, name, '--', 'top -b -i -n 1')}`,
    };
  },
};
