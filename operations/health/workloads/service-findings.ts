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

/**
 * A stack with several services, all of them missing, gets a single finding. Any other service gets one finding for all
 * its problems. Only a service without problems gets remarks, as on its restarts.
 * @param now milliseconds since 1970
 */
export function serviceFindings(
  environment: Environment,
  services: readonly ServiceHealth[],
  now: number,
  nodes: readonly NodeHealth[] = [],
): Finding[] {
  const stacks = [...grouped(services, ({ stack = '' }) => stack)];
  const missingStacks = stacks.filter(
    ([, ofStack]) => ofStack.length > 1 && ofStack.every(({ state }) => state === 'missing'),
  );
  const otherServices = services.filter(({ stack }) => !missingStacks.some(([name]) => name === stack));
  return [
    ...missingStacks.map(([stack, ofStack]) => missingStack(environment.name, stack, ofStack)),
    ...otherServices.flatMap((service) =>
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
  // If the last task has failed on a broken node, the fix refers to that node, in place of the task's own diagnosis.
  const broken = nodes.find(({ id, isBroken }) => isBroken && id !== undefined && id === service.failedOn);
  const judged = broken ? { ...service, diagnosis: { fix: nodeFirst(broken.name), log: [] } } : service;
  return {
    severity: 'problem',
    code: codeOf(service),
    // A problem that names its service can fail a command. The user's own drain shouldn't.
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

/** True if the paused update is the service's only problem. All its tasks run then, so the pause's cause is gone. */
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
    // If the volume's machine still answers, the fix is to repair that node, and never to give the data up.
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
