/**
 * Does the machine's Docker engine answer? If not, `followUp` reads the state and the journal of its systemd unit, and
 * `judge` tells from them whether Docker is masked, failing, not installed, stopped, starting or hanging.
 */
import { commandLine, page } from '../../../command-line';
import { lastCrash } from '../docker-journal';
import { type Check, type Fault, hasWorkingEngine, type MachineAnswers, valuesOf } from '../evidence';
import { stepFix } from '../ladder';

/**
 * Prints the unit's state, and about 200 of the last lines of its journal. Leaves out routine log records. Of a crash,
 * which may print thousands of lines, it keeps only the first goroutine's stack trace: that of the failed code.
 */
const UNIT_SCRIPT = `
systemctl show docker -p LoadState -p ActiveState -p NRestarts -p ActiveEnterTimestampMonotonic
read -r seconds _ </proc/uptime && echo "uptime=$seconds"
journalctl -u docker -n 5000 --no-pager --quiet --output=short-unix | awk '
  $3 ~ /^systemd/ { stacks = 0 }
  $4 == "goroutine" { stacks++ }
  stacks < 2 && $5 !~ /^level=(debug|info|warning|error)$/ { kept[++count] = substr($0, 1, 400) }
  END { for (at = count > 200 ? count - 200 : 1; at <= count; at++) { print "journal=" kept[at]; fflush() } }'`;

export const docker: Check = {
  followUp: (machine) => (hasWorkingEngine(machine) ? undefined : UNIT_SCRIPT),
  judge(machine, { environment }) {
    const { answers } = machine;
    const { engine, usage } = answers;
    if (hasWorkingEngine(machine)) return undefined;
    // `engine` is absent if no dockerd runs, but also if the machine hasn't answered at all, which other checks report.
    if (!engine && !usage?.isDockerStopped) return undefined;
    const unit = unitStateOf(answers);
    if (unit === 'masked' && !engine) {
      const unmask = commandLine('ssh', environment, machine.name, '--', 'systemctl unmask docker docker.socket');
      const fix = `if nobody needs it so, unmask it: ${unmask}; then ${stepFix('start', environment)}`;
      return { cause: 'the machine runs, but Docker is masked in systemd', fix, isFinal: true };
    }
    if (unit === 'failing') return failing(answers, environment);
    if (unit === 'missing' && !engine) {
      const fix = `set the machine up again: ${commandLine('up', environment, '--refresh')}`;
      return { cause: 'the machine runs, but Docker isn’t installed', fix, isOutside: true };
    }
    if (!engine)
      return { cause: 'the machine runs, but Docker is stopped', fix: stepFix('start', environment), step: 'start' };
    const fix = stepFix('restart', environment);
    if (unit === 'starting')
      return {
        cause: 'Docker is still starting',
        fix: `wait a minute; if it lasts, ${fix}`,
        step: 'restart',
        mayPass: true,
      };
    const cause = `the machine runs, but Docker doesn’t answer (${engine.failure})`;
    return { cause, fix, step: 'restart', isFinal: true };
  },
};

function unitStateOf(answers: MachineAnswers): 'missing' | 'masked' | 'failing' | 'starting' | 'other' {
  const [load] = valuesOf(answers, 'LoadState');
  const [active] = valuesOf(answers, 'ActiveState');
  const [restarts = '0'] = valuesOf(answers, 'NRestarts');
  if (load === 'not-found') return 'missing';
  if (load === 'masked') return 'masked';
  if (active === 'failed') return 'failing';
  // A unit is also `activating` between the restarts of a crash loop. Only a first start with a running dockerd is
  // fine.
  if (active === 'activating') return restarts === '0' && answers.engine ? 'starting' : 'failing';
  // Its start may have ended between the unanswered call and this look at the unit.
  if (active === 'active' && secondsActive(answers) < answers.limitSeconds) return 'starting';
  return 'other';
}

/** Returns NaN if the machine hasn't told. */
function secondsActive(answers: MachineAnswers): number {
  const [uptime] = valuesOf(answers, 'uptime');
  const [microseconds] = valuesOf(answers, 'ActiveEnterTimestampMonotonic');
  return Number(uptime) - Number(microseconds) / 1e6;
}

/** A crash within swarm's code points to damaged swarm state, so the node has to join again. */
function failing(answers: MachineAnswers, environment: string): Fault {
  const crash = lastCrash(valuesOf(answers, 'journal'));
  const cause = `the machine runs, but Docker has failed: ${crash?.error ?? 'its journal has no cause'}`;
  if (crash?.isInSwarm) return { cause, fix: stepFix('rejoin', environment), step: 'rejoin', isFinal: true };
  const fix = `correct that (see \`journalctl -u docker\` there, and ${page('recovery.md#broken-node')}), and ${stepFix('start', environment)}`;
  return { cause, fix, step: 'start', isFinal: true };
}
