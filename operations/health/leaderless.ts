/**
 * Builds and formats the report of `status` for a swarm whose managers don't answer. It has only the results of the
 * examination of each machine.
 */
import { type Usage, usageCells } from '../../core/hosts/usage';
import { hasWorkingEngine } from '../../core/swarm/examination/evidence';
import type { ExaminedMachine } from '../../core/swarm/examination/judge';
import { missingQuorum } from '../../core/swarm/examination/quorum';
import { taskName } from '../../core/swarm/examination/task-containers';
import { compareNames } from '../../core/swarm/nodes';
import { align } from '../../core/text/columns';
import { type Finding, findingText } from './findings';
import type { Quorum } from './nodes';

/** As `status --json` prints it. It has no list of services, as an empty one would be untrue. */
export interface LeaderlessHealth {
  isHealthy: false;
  /** The cause of the first finding. */
  error: string;
  managers: Quorum;
  machines: MachineRow[];
  findings: Finding[];
}

interface MachineRow {
  name: string;
  role: 'manager' | 'worker';
  address: string;
  usage?: Usage;
  /** Names of the tasks that run there, such as `shop_web.2`. Absent if its engine doesn't answer. */
  tasks?: string[];
}

/** @param services names of the services that should always run */
export function leaderlessHealth(
  environment: string,
  machines: readonly ExaminedMachine[],
  services: readonly string[] = [],
): LeaderlessHealth {
  const { total, working, ...cause } = missingQuorum(machines, environment);
  return {
    isHealthy: false,
    error: cause.cause,
    managers: { total, reachable: working, spare: 0 },
    machines: machines.map(rowOf),
    findings: [
      { severity: 'problem', code: 'no-quorum', ...cause },
      ...machines.flatMap((machine) => findingOf(machine, cause.step === 'reform')),
      ...unseenFindings(services, machines),
    ],
  };
}

/** Reports the services that have no container on any machine whose Docker answers. */
function unseenFindings(services: readonly string[], machines: readonly ExaminedMachine[]): Finding[] {
  const running = new Set(machines.flatMap(({ answers }) => answers.engine?.tasks.map(({ service }) => service) ?? []));
  const unseen = services.filter((name) => !running.has(name));
  if (unseen.length === 0) return [];
  const silent = machines.filter((machine) => !hasWorkingEngine(machine)).map(({ name }) => name);
  const cause =
    silent.length === 0
      ? `no machine runs ${unseen.join(', ')}`
      : `no task of ${unseen.join(', ')} was found; it is unknown what runs on ${silent.join(', ')}`;
  return [{ severity: 'problem', code: 'service-failing', services: unseen, cause, fix: 'bring the quorum back' }];
}

function rowOf(machine: ExaminedMachine): MachineRow {
  const { name, isManager, address, answers } = machine;
  const tasks = hasWorkingEngine(machine) ? answers.engine?.tasks.map(taskName) : undefined;
  return {
    name,
    role: isManager ? 'manager' : 'worker',
    address,
    usage: answers.usage,
    tasks: tasks?.sort(compareNames),
  };
}

/**
 * Reports the first fault of a machine, with its other faults as details.
 * @param isFormedAgain true if no swarm is left, so that the fix for the quorum is to form it again
 */
function findingOf({ name, answers, faults: [fault, ...others] }: ExaminedMachine, isFormedAgain: boolean): Finding[] {
  if (!fault) return [];
  // A node that has to rejoin, or is in no swarm (`isOutside`), needs no fix of its own: forming the swarm again makes
  // it join.
  const isCovered = isFormedAgain && (fault.step === 'rejoin' || fault.isOutside);
  return [
    {
      severity: 'problem',
      code: answers.loginFailure ? 'machine-unknown' : 'machine-problem',
      subject: name,
      cause: fault.cause,
      details: others.map(({ cause }) => `also: ${cause}`),
      ...(!isCovered && { fix: fault.fix, step: fault.step }),
    },
  ];
}

export function leaderlessText(environment: string, { machines, findings }: LeaderlessHealth): string {
  const rows = machines.map(({ name, role, address, usage, tasks }) => [
    name,
    role,
    address,
    ...usageCells(usage),
    tasks ? tasks.join(' ') || 'nothing' : 'unknown',
  ]);
  return [
    `${environment}: unhealthy, see below; no manager answers for the swarm`,
    align([['NODE', 'ROLE', 'ADDRESS', 'MEMORY', 'DISK', 'LOAD', 'RUNS'], ...rows]),
    ...findings.map(findingText),
  ].join('\n\n');
}
