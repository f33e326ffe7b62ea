/** Formats the health of services as a table, and as findings with a fix each. */
import { commandLine } from '../../../core/command-line';
import { grouped } from '../../../core/records';
import { lostVolumeFix } from '../../../core/swarm/data/volumes/advice';
import { align } from '../../../core/text/columns';
import { formatAge } from '../../backup/snapshots';
import { diagnosisLines } from '../../services/diagnose';
import { type DeclaredEnvironment } from '../declared';
import { type Finding, type FindingCode } from '../findings';
import { nodeFirst } from '../network/explained';
import { activateCommand, type NodeHealth } from '../nodes';
import { type Restarts } from './restarts';
import { type ServiceHealth } from './services';

type Environment = Pick<DeclaredEnvironment, 'name' | 'isOff'>;

/** @param now milliseconds since 1970 */
export function serviceFindings(
  environment: Environment,
  services: readonly ServiceHealth[],
  now: number,
  nodes: readonly NodeHealth[] = [],
): Finding[] {
  const stacks = [...grouped(services, ({ stack = '' }) => stack)];
  const missing = stacks.filter(([, own]) => own.length > 1 && own.every(({ state }) => state === 'missing'));
  const others = services.filter(({ stack }) => !missing.some(([name]) => name === stack));
  return [
    ...missing.map(([stack, own]) => missingStack(environment.name, stack, own)),
    ...others.flatMap((service) =>
      service.problems.length > 0 ? problemOf(environment, service, nodes) : remarksOn(environment.name, service, now),
    ),
  ];
}

function missingStack(environment: string, stack: string, services: readonly ServiceHealth[]): Finding {
  return {
    severity: 'problem',
    code: 'service-missing',
    services: services.map(({ name }) => name),
    subject: `stack ${stack}`,
    cause: 'none of its services is in the swarm',
    fix: commandLine('up', environment, '--refresh'),
  };
}

function problemOf(environment: Environment, service: ServiceHealth, nodes: readonly NodeHealth[]): Finding {
  const { name, state, problems, changed } = service;
  const [cause = '', ...details] =
    state === 'stopped' && environment.isOff ? ['was stopped by the command `off`'] : problems;
  // What a task's end suggests is no cause where the node is broken.
  const broken = nodes.find(({ id, isBroken }) => isBroken && id !== undefined && id === service.failedOn);
  const judged = broken ? { ...service, diagnosis: { fix: nodeFirst(broken.name), log: [] } } : service;
  return {
    severity: 'problem',
    code: codeOf(service),
    ...(state !== 'drained' && { services: [name] }),
    subject: name,
    cause,
    details: [...details, ...(changed ? [changeText(changed)] : []), ...causeLines(judged)],
    fix: fixOf(environment, judged, nodes),
  };
}

function codeOf({ state, running }: ServiceHealth): FindingCode {
  if (state === 'missing') return 'service-missing';
  if (state === 'drained') return 'service-drained';
  if (state === 'stopped' && running === 0) return 'service-stopped';
  if (state === 'stopped' || state === 'unpublished') return 'service-changed';
  return 'service-failing';
}

/** If all its tasks run again, the cause of the pause is gone. */
function isOnlyPaused({ problems, isUpdatePaused }: ServiceHealth): boolean {
  return isUpdatePaused === true && problems.length === 1;
}

function causeLines(service: ServiceHealth): string[] {
  const lines = service.diagnosis ? diagnosisLines(service.diagnosis) : [];
  if (lines.length === 0 || !isOnlyPaused(service)) return lines;
  return ['all its tasks run now; when a task last failed:', ...lines.map((line) => `  ${line}`)];
}

function fixOf(
  { name: environment, isOff }: Environment,
  service: ServiceHealth,
  nodes: readonly NodeHealth[],
): string | undefined {
  const { name, state, isUpdatePaused, missingVolume, drainedNodes: [drained] = [], diagnosis } = service;
  if (state === 'stopped' && isOff) return commandLine('on', environment);
  const isChanged = service.changed !== undefined || ['missing', 'stopped', 'unpublished'].includes(state ?? '');
  if (isChanged) return commandLine('up', environment, '--refresh');
  if (drained !== undefined) return `after the maintenance: ${activateCommand(environment, drained)}`;
  if (state === 'drained') return 'bring back or add such a node, or change the service’s constraints';
  if (missingVolume) {
    // While a machine answers, nothing offers to give its data up.
    const holder = nodes.find(({ id = '', isMachineThere }) => isMachineThere && service.volumeNodeIds?.includes(id));
    if (holder) return `${nodeFirst(holder.name)}; its machine answers`;
    const fix = lostVolumeFix(environment, missingVolume);
    return service.volumeNode === 'down' ? `bring that node back, or ${fix}` : fix;
  }
  if (!isUpdatePaused) return diagnosis?.fix;
  const finish = `finish the update: ${commandLine('restart', environment, name)}`;
  return diagnosis && !isOnlyPaused(service) ? `${diagnosis.fix}; then ${finish}` : finish;
}

function remarksOn(environment: string, service: ServiceHealth, now: number): Finding[] {
  const { name, desired, declared, changed, drainedNodes, restarts, diagnosis } = service;
  const findings: Finding[] = [];
  if (drainedNodes) {
    const cause = `${name} doesn’t run, as the environment file drains or pauses ${drainedNodes.join(', ')}`;
    findings.push({ severity: 'intended', code: 'service-drained', cause });
  }
  if (declared !== undefined) {
    const cause = `was scaled to ${desired}, but is declared with ${declared}`;
    const fix = `change deploy.replicas, or scale it back: ${commandLine('up', environment, '--refresh')}`;
    findings.push({ severity: 'warning', code: 'service-changed', subject: name, cause, fix });
  }
  if (changed) {
    const fix = `put the change into the files, or take it back: ${commandLine('up', environment, '--refresh')}`;
    findings.push({ severity: 'warning', code: 'service-changed', subject: name, cause: changeText(changed), fix });
  }
  if (restarts) {
    const cause = `${restartsText(restarts, now)}: ${diagnosis?.cause ?? restarts.cause}`;
    const details = diagnosisLines({ log: diagnosis?.log ?? [] });
    findings.push({
      severity: 'warning',
      code: 'service-restarted',
      services: [name],
      subject: name,
      cause,
      details,
      fix: diagnosis?.fix,
    });
  }
  return findings;
}

function changeText(keys: readonly string[]): string {
  return `was changed by hand: ${keys.join(', ')}`;
}

function restartsText({ count, last }: Restarts, now: number): string {
  const age = formatAge((now - Date.parse(last)) / 1000);
  return count === 1 ? `restarted ${age}` : `restarted ${count} times, last ${age}`;
}

/** Returns `2/3`, or a word for a service that isn't meant to have running tasks, or has none to count. */
export function tasksCell({ state, running, desired, declared = desired }: ServiceHealth): string {
  return state === 'complete' || state === 'missing' ? state : `${running}/${declared}`;
}

export function servicesTable(services: readonly ServiceHealth[]): string {
  const heading = ['SERVICE', 'RUNNING', 'ON', services.some(({ restarts }) => restarts) ? 'RESTARTS IN 24 H' : ''];
  const rows = services.map((service) => [
    service.name,
    tasksCell(service),
    service.state === 'complete' ? '' : service.nodes.join(' '),
    String(service.restarts?.count ?? ''),
  ]);
  return align([heading, ...rows]);
}
