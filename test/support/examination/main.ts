/**
 * Prints what the machines of an environment answer to an examination, a line for each, for test/support/recorded/examinations.
 * Usage: `tools/run node --import tsx test/support/examination/main.ts <environment>`
 */
import '../../../tools/scripts-as-text';
import { withEnvironment } from '../../../command/open';
import { targetOf } from '../../../command/target';
import { examineWithManagers } from '../../../operations/examination/with-managers';

/** Enough for the last run of dockerd. */
const JOURNAL_LINES = 70;

void withEnvironment(targetOf(process.argv[2]), {}, async (running) => {
  const { examination } = examineWithManagers(running.nodes, running, 1);
  for (const { name, address, isManager, inSwarm, answers } of await examination.machines) {
    const old = answers.lines.filter((line) => line.startsWith('journal=')).slice(0, -JOURNAL_LINES);
    const lines = answers.lines.filter((line) => !old.includes(line));
    console.log(JSON.stringify({ name, address, isManager, inSwarm, answers: { ...answers, lines } }));
  }
});
