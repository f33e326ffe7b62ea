import * as path from 'node:path';
import type { Command } from 'commander';
import { wantsConfirmation } from '../config/file/confirm';
import { environmentIn, parseEnvironmentFile } from '../config/file/environment-file';
import { commandLine } from '../core/command-line';
import type { ApiNode } from '../core/docker/types';
import { messageOf } from '../core/errors';
import { MAC_ADDRESS } from '../core/mac-address';
import { readText } from '../core/read-text';
import { type SwarmLook } from '../core/swarm/services/replicas';
import { volumesText } from '../core/swarm/volumes/local';
import { nodesText } from '../core/swarm/volumes/location';
import { operationContext, type Tell } from '../operations/context';
import { LIST_HARDWARE_ADDRESSES, type PowerRecord, readRecord, writeRecord } from '../operations/power/record';
import { shutDown, shutDownGroups, unreachableError } from '../operations/power/shut-down';
import { stopOrder } from '../operations/power/stop-order';
import { stopServices } from '../operations/power/stop-services';
import { type Access, type RunOnManager } from '../provider/shared/access';
import { readSwarm } from '../provider/shared/services';
import { hold, servicesToHold } from '../provider/volumes/holds';
import { environmentCommand, targetOf, type Target } from './environment';
import { exclusively } from './state/exclusive';
import { nodesOf, resourcesOf, runOn, type Resource, type Target as Node } from './nodes';
import { confirm, yesOption } from './question';
import { stackOrders } from './stacks';
import { accessOf, interruption, managersAmong, requireOwnSwarm, tellAbout } from './swarm';

/** Wait for a new leader if one dies: an election begins after 10 to 20 s. Longer would use up the battery in an emergency. */
const ELECTION_SECONDS = 30;

export function addOff(program: Command): void {
  const description = 'stop all services in the reverse of their start order, and switch all machines off';
  environmentCommand(program, 'off', description)
    .addOption(yesOption())
    .action(async (name: string | undefined, { yes }: { yes?: true }) => {
      const target = targetOf(name);
      const resources = resourcesOf(target);
      if (!yes && mustAsk(target)) await confirm(target.environment, consequences(target, resources));
      const signal = interruption();
      const access = accessOf(target);
      try {
        await exclusively(target, () => switchOff(target, resources, access, signal));
      } catch (error) {
        if (!signal.aborted) throw error;
        const fix = `to continue, run: ${commandLine('off', target.environment)}; to undo it: ${commandLine('on', target.environment)}`;
        throw new Error(`interrupted\n  fix: ${fix}`, { cause: error });
      } finally {
        await access.close();
      }
    });
}

function mustAsk({ project, environment }: Target): boolean {
  const read = readText(path.join(project.folder, `Pulumi.${environment}.yaml`));
  if ('failure' in read) return false;
  try {
    return wantsConfirmation(environmentIn(parseEnvironmentFile(read.text)));
  } catch {
    // A shutdown needs only the state, and must work in an emergency while the file is being edited.
    return /\bconfirm\b/.test(read.text);
  }
}

function consequences(target: Target, resources: Resource[]): string {
  const services = stackOrders(resources).flatMap(({ startGroups }) => startGroups.flat());
  const machines = nodesOf(target, resources).map(({ name }) => name);
  return [
    `This shuts ${target.environment} down:`,
    ...(services.length > 0 ? [`  stop        ${services.join(', ')}`] : []),
    `  switch off  ${machines.join(', ')}`,
    "Volumes stay. Machines that can't be woken have to be switched on by hand.",
  ].join('\n');
}

async function switchOff(target: Target, resources: Resource[], access: Access, signal: AbortSignal): Promise<void> {
  const { project, environment } = target;
  const machines = nodesOf(target, resources);
  await requireOwnSwarm(target, machines, access);
  const tell = tellAbout(machines);
  const before = readRecord(project.folder, environment);
  if (before.unfinished === 'off' && project.isUnfinished(environment)) {
    console.log('continuing the shutdown that was interrupted');
  }
  // After a successful `up`, the machines have been running again.
  const switchedOff = project.isUnfinished(environment) ? (before.switchedOff ?? []) : [];
  const hardwareAddresses = await hardwareAddressesOf(machines, before.hardwareAddresses);
  writeRecord(project.folder, environment, { ...before, hardwareAddresses, switchedOff, unfinished: 'off' });
  project.noteUnfinished(environment);
  const swarm = { managers: managersAmong(machines), limits: { quorumSeconds: ELECTION_SECONDS } };
  const context = operationContext('services', signal, tell);
  const nodes = await stopAll((work) => access.onManager(swarm, context, work), resources, signal, tell);
  const groups = shutDownGroups(machines, nodes);
  const [last] = groups.at(-1) ?? [];
  const lastManager = nodes.length > 0 ? last?.name : before.lastManager;
  const record: PowerRecord = { lastManager, hardwareAddresses, switchedOff };
  writeRecord(project.folder, environment, { ...record, unfinished: 'off' });
  const noteSwitchedOff = (name: string): void => {
    if (!switchedOff.includes(name)) switchedOff.push(name);
    writeRecord(project.folder, environment, { ...record, unfinished: 'off' });
  };
  const failures: string[] = [];
  const unreachable: string[] = [];
  for (const group of groups) {
    const result = await shutDown(access, group, { switchedOff, noteSwitchedOff }, signal, tell);
    failures.push(...result.failures);
    unreachable.push(...result.unreachable);
  }
  if (unreachable.length > 0) failures.push(unreachableError(unreachable, nodes));
  if (failures.length > 0) throw new Error(failures.join('\n'));
  writeRecord(project.folder, environment, record);
  const note = lastManager === undefined ? '' : `; ${lastManager}, the last manager, has the newest state of the swarm`;
  console.log(`\nAll ${machines.length} machines are off${note}`);
  console.log(`To switch them on: ${commandLine('on', environment)}`);
}

/**
 * Stops the services of all stacks in order. If no manager answers, they end with their machines.
 * @returns the nodes; empty if no manager answers
 */
async function stopAll(
  on: RunOnManager,
  resources: readonly Resource[],
  signal: AbortSignal,
  tell: Tell,
): Promise<readonly ApiNode[]> {
  let look: SwarmLook;
  try {
    look = await readSwarm(on, { signal });
  } catch (error) {
    signal.throwIfAborted();
    tell('services', `are not stopped in order, but end with their machines: ${messageOf(error)}`);
    return [];
  }
  const stateful = servicesToHold(look);
  for (const { service, nodes, volumes } of stateful) {
    tell(service.Spec.Name, `stays on ${nodesText(nodes)}, with its ${volumesText(volumes)}`);
  }
  await hold(on, stateful, operationContext('services', signal, tell));
  const running = look.services.map(({ Spec }) => Spec.Name);
  for (const group of stopOrder(stackOrders(resources), running)) {
    await stopServices(on, group, operationContext(group.join(', '), signal, tell));
    tell(group.join(', '), 'stopped');
  }
  return look.nodes;
}

/**
 * Returns the addresses of Ethernet cards; others, such as InfiniBand's, can't wake a machine.
 * @param known addresses from an earlier `off`, for the machines that are off already
 */
async function hardwareAddressesOf(
  machines: readonly Node[],
  known: PowerRecord['hardwareAddresses'],
): Promise<PowerRecord['hardwareAddresses']> {
  const results = await runOn(machines, LIST_HARDWARE_ADDRESSES, () => undefined);
  return Object.fromEntries(
    results.map(({ name, status, stdout }) => [
      name,
      status === null ? (known[name] ?? []) : stdout.split('\n').filter((line) => MAC_ADDRESS.test(line)),
    ]),
  );
}
