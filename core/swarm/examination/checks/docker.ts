/** Does the engine answer? If not, is it stopped, failing or hanging? */
import { commandLine } from '../../../command-line';
import { lastCrash } from '../docker-journal';
import { type Check, type Fault, hasWorkingEngine, type MachineAnswers, valuesOf } from '../evidence';
import { stepFix } from '../ladder';

/** A start of dockerd logs about 40 lines, and a panic about as many. */
const UNIT_SCRIPT = `
systemctl show docker -p LoadState -p ActiveState -p NRestarts
journalctl -u docker -n 300 --no-pager --quiet --output=short-unix | cut -c 1-400 | sed -u 's/^/journal=/'`;

export const docker: Check = {
  followUp: (machine) => (hasWorkingEngine(machine) ? undefined : UNIT_SCRIPT),
  judge(machine, { environment }) {
    const { answers } = machine;
    const { engine, usage } = answers;
    if (hasWorkingEngine(machine) || (!engine && !usage?.isDockerStopped)) return undefined;
    const unit = unitOf(answers);
    if (unit === 'failing') return failing(answers, environment);
    if (unit === 'missing' && !engine) {
      const fix = `set the machine up again: ${commandLine('up', environment, '--refresh')}`;
      return { cause: 'the machine runs, but Docker isn’t installed', fix, isOutside: true };
    }
    if (!engine)
      return { cause: 'the machine runs, but Docker is stopped', fix: stepFix('start', environment), step: 'start' };
    const fix = stepFix('restart', environment);
    if (unit === 'starting')
      return { cause: 'Docker is still starting', fix: `wait a minute; if it lasts, ${fix}`, step: 'restart' };
    const cause = `the machine runs, but Docker doesn’t answer (${engine.failure})`;
    return { cause, fix, step: 'restart', isFinal: true };
  },
};

function unitOf(answers: MachineAnswers): 'missing' | 'failing' | 'starting' | 'other' {
  const [[load], [active], [restarts = '0']] = [
    valuesOf(answers, 'LoadState'),
    valuesOf(answers, 'ActiveState'),
    valuesOf(answers, 'NRestarts'),
  ];
  if (load === 'not-found') return 'missing';
  if (active === 'failed') return 'failing';
  if (active === 'activating') return restarts === '0' && answers.engine ? 'starting' : 'failing';
  return 'other';
}

function failing(answers: MachineAnswers, environment: string): Fault {
  const crash = lastCrash(valuesOf(answers, 'journal'));
  const cause = `the machine runs, but Docker has failed: ${crash?.error ?? 'its journal has no cause'}`;
  if (crash?.isInSwarm) return { cause, fix: stepFix('rejoin', environment), step: 'rejoin', isFinal: true };
  const fix = `correct that (\`journalctl -u docker\` there has more), and ${stepFix('start', environment)}`;
  return { cause, fix, step: 'start', isFinal: true };
}
