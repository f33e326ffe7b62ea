/** One step of the managers' program in bash, on answers in the form of the Engine API. test/matrix has real ones. */
import { execFileSync } from 'node:child_process';
import { type ServiceSpec } from '../../../../core/docker/types';
import { quote } from '../../../../core/ssh/shell';
import { jobStateOf, suspended, withoutRuns, withSchedule } from '../../../../core/swarm/schedules/marks';
import { withPlacement } from '../../../../core/swarm/data/volumes/marks';
import { findingText } from '../../../../operations/health/findings';
import { jobFindings, jobHealthOf, jobsTable } from '../../../../operations/health/workloads/jobs';
import calendar from '../../../../operations/schedules/program/calendar.sh';
import runs from '../../../../operations/schedules/program/runs.sh';
import service from '../../../../operations/schedules/program/service.sh';

const NOON = Date.parse('2026-12-21T12:00Z') / 1000;
/** Values that look like the keys which the program looks for. */
const ContainerSpec = { Image: 'job:1', Env: ['A="ForceUpdate":7,"Endpoint":{ & \\ é'], Labels: { State: 'running' } };
const JOB = withSchedule(
  {
    Name: 'shop_job',
    Labels: {},
    Mode: { ReplicatedJob: { TotalCompletions: 1 } },
    TaskTemplate: { ContainerSpec, ForceUpdate: 2 },
  },
  '* * * * *',
);

/** @param report labels of the report; numbers are seconds after noon */
function job(report: Record<string, number | string>, isRunning = false): ServiceSpec {
  const labels = Object.entries(report).map(([key, value]): [string, string] => [
    `pulumi-swarm.run.${key}`,
    typeof value === 'number' ? String(NOON + value) : value,
  ]);
  const { Name, Labels, ...rest } = isRunning ? withPlacement(JOB, { Constraints: ['node.id!=between-runs'] }) : JOB;
  return { Name, Labels: { ...Labels, ...Object.fromEntries(labels) }, ...rest };
}

/** @param line `run slot node state desired error`, with - for no node. n3 is down */
function task(line: string): object {
  const [run, slot, node, State, DesiredState, ...error] = line.split(' ');
  const Spec = { ContainerSpec, ForceUpdate: Number(run) };
  const Status = { State, Err: error.join(' ') || undefined };
  return { ID: 't', Spec, Slot: Number(slot), NodeID: node === '-' ? undefined : node, Status, DesiredState };
}

/** Returns the spec that the step has sent for the version that it read; undefined if it has changed nothing. */
function advance(Spec: ServiceSpec, secondsAfterNoon: number, tasks: readonly string[] = []): ServiceSpec | undefined {
  const found = { Version: { Index: 9 }, UpdatedAt: '2026-12-21T11:59:50.5Z', Spec, PreviousSpec: JOB, Endpoint: {} };
  const answers = `
    engine() {
      case $1 in
        /services/shop_job) echo ${quote(JSON.stringify(found))} ;;
        /services/shop_job/update?version=9) cat >&3 && echo '{} 200' ;;
        /tasks*) echo ${quote(JSON.stringify(tasks.map(task)))} ;;
      esac
    }
    ask_docker() { printf '%s\\n' 'n1 Ready node1' 'n2 Ready node2' 'n3 Down node3'; }
    printf() { if [ "$*" = '-v now %(%s)T -1' ]; then now=${NOON + secondsAfterNoon}; else builtin printf "$@"; fi; }
    LC_ALL=C advance shop_job 3>&1 >/dev/null`;
  const sent = execFileSync('bash', ['-s'], { input: [calendar, service, runs, answers].join('\n'), encoding: 'utf8' });
  return sent === '' ? undefined : (JSON.parse(sent) as ServiceSpec);
}

const stateAfter = (...step: Parameters<typeof advance>): object | undefined => {
  const spec = advance(...step);
  return spec && { ...jobStateOf(spec), run: spec.TaskTemplate.ForceUpdate };
};

describe('between runs, a manager', () => {
  it('starts a run and moves the next time in one update, which changes nothing else', () => {
    const sent =
      advance(job({ due: 0 }), 1, ['2 1 n1 complete shutdown', '2 1 - pending running no suitable node']) ?? JOB;
    expect(jobStateOf(sent)).toMatchObject({ isRunning: true, started: NOON + 1, due: NOON + 60 });
    expect(withoutRuns(sent)).toEqual({ ...JOB, TaskTemplate: { ...JOB.TaskTemplate, ForceUpdate: 3 } });
  });

  it.each<[string, ServiceSpec, number, object]>([
    ['plans a new job from its deployment on', JOB, -5, { isRunning: false, due: NOON }],
    ['starts a new job whose first time has just come', JOB, 1, { isRunning: true, due: NOON + 60 }],
    ['makes up for late times one by one', job({ due: 0 }), 600, { isRunning: true, due: NOON + 60 }],
    ['skips older ones as missed', job({ due: 0 }), 3600, { isRunning: false, missed: NOON, due: NOON + 3120 }],
  ])('%s', (_, spec, now, wanted) => {
    expect(stateAfter(spec, now)).toMatchObject(wanted);
  });

  it.each<[string, ServiceSpec, string[]]>([
    ['before its time', job({ due: 60 }), []],
    ['while it is suspended', suspended(JOB), []],
    ['while the task of a stopped run has not ended', job({ due: 0 }), ['2 1 n1 running shutdown']],
  ])('leaves a job alone %s', (_, spec, tasks) => {
    expect(advance(spec, 30, tasks)).toBeUndefined();
  });
});

describe('during a run, a manager', () => {
  const running = job({ due: 0, started: -60, result: 'failed', reason: 'before', missed: -900 }, true);

  it.each([
    ['its task runs past the next time', ['2 1 n1 running running']],
    ['swarm has not created its task yet', ['1 1 n1 complete shutdown']],
    ['one of two tasks runs', ['2 1 n1 failed shutdown', '2 2 n2 running running']],
    ['its task waits for a node', ['2 1 - pending running no suitable node']],
    ['swarm may still restart a failed task', ['2 1 n1 failed running']],
    ['a restart waits for its delay', ['2 1 n1 failed shutdown', '2 1 n2 ready ready']],
  ])('waits while %s', (_, tasks) => {
    expect(advance(running, 30, tasks)).toBeUndefined();
  });

  it.each([
    ['complete', undefined, ['1 1 n3 running shutdown', '1 1 - pending shutdown', '2 1 n1 complete shutdown']],
    ['complete', undefined, ['2 1 n1 complete shutdown', '2 1 n2 failed shutdown before a restart']],
    [
      'failed',
      "node2: exec: 'a&b': not found ??",
      ['2 1 n1 complete shutdown', '2 2 n2 failed shutdown exec: "a&b": not found é'],
    ],
    ['failed', 'node3 went down', ['2 1 n3 running shutdown']],
    ['failed', 'node1: its task was stopped', ['2 1 n1 shutdown shutdown']],
    ['failed', 'no suitable node', ['2 1 - pending running no suitable node']],
    ['failed', 'no node can run it', []],
  ])('records the result %s (%s)', (result, reason, tasks) => {
    expect(stateAfter(running, 700, tasks)).toMatchObject({
      isRunning: false,
      run: 2,
      due: NOON,
      at: NOON + 700,
      result,
      reason,
      missed: undefined,
    });
  });

  it('starts it again if its node went down before the task began', () => {
    expect(stateAfter(running, 30, ['2 1 n3 assigned shutdown'])).toMatchObject({ isRunning: true, run: 3, due: NOON });
  });

  it('starts it again for ten minutes if its node got the task before its network', () => {
    const tasks = ['2 1 n2 rejected shutdown node is missing network attachments, ip addresses may be exhausted'];
    expect(stateAfter(running, 30, tasks)).toMatchObject({ isRunning: true, run: 3 });
    expect(stateAfter(running, 661, tasks)).toMatchObject({ isRunning: false, result: 'failed' });
  });
});

describe('status', () => {
  const textOf = (Spec: ServiceSpec, now: number): string => {
    const found = { ID: 'job', Version: { Index: 9 }, CreatedAt: '', UpdatedAt: '', Spec };
    const jobs = [jobHealthOf(found, [], jobStateOf(Spec).due, NOON + now)];
    return [jobsTable(jobs), ...jobFindings('prod', jobs).map(findingText)].join('\n\n');
  };

  it.each<[string, ServiceSpec, number, RegExp]>([
    ['a late run as healthy', job({ due: 0, at: -55, result: 'complete' }), 600, /11:59 +complete +2026-12-21 12:00$/],
    ['a missed run', job({ due: 60, result: 'complete', missed: -3600 }), 0, /missed\n {2}at 2026-12-21 11:00, /],
    ['a missing run', job({ due: 0 }), 601, /overdue\n {2}no manager has started it\n {2}fix: .*--refresh$/],
    [
      'a run that hangs',
      job({ due: 0, started: -60 }, true),
      601,
      /running since 2026-12-21 11:59[^]*not ended\n.*--stop$/,
    ],
    [
      'a next time that it cannot find',
      JOB,
      0,
      /none yet +scheduled +unknown\n[^]*the time of its next run is unknown/,
    ],
    ['a job that off has suspended', suspended(JOB), 0, /suspended +none\n[^]*fix: .*--refresh$/],
  ])('shows %s', (_, spec, now, wanted) => {
    expect(textOf(spec, now)).toMatch(wanted);
  });
});
