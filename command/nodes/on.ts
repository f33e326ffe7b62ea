/**
 * The subcommand `on`, which undoes `off`: wakes the machines, waits until they answer over SSH, and runs
 * `up --refresh`, which starts the services again. `off` has left a run record (operations/power/record.ts) for it.
 */
import * as path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { declaredMacAddresses } from '../../config/file/mac-addresses';
import { commandLine, home } from '../../core/command-line';
import { Failure } from '../../core/errors';
import type { SwarmAccess } from '../../operations/access/access';
import { withDefaultLimits } from '../../operations/access/limits';
import { removeTemporaryPins } from '../../operations/data/temporary-pins';
import { NoManager } from '../../operations/no-manager';
import { instancesAmong, startInstances, withAddresses, type Ec2Instance } from '../../operations/power/ec2';
import { readRecord, writeRecord, type PowerRecord } from '../../operations/power/record';
import { wake } from '../../operations/power/wake';
import { showSummary } from '../deploy/summary/show-summary';
import { up } from '../deploy/up';
import { withEnvironment, type RunningEnvironment } from '../open';
import { resourcesOf } from '../project/pulumi/state';
import { openScreen, type ScreenChoice, verboseOption } from '../screen';
import type { StoredNode } from '../stored';
import { environmentCommand, targetOf } from '../target';
import { print, printError } from '../terminal/print';
import { endInterruption, interruption } from '../terminal/process';
import { yesOption } from '../terminal/question';
import { announceChanges } from './announce-changes';
import { runOn } from './run-on';

/** Time for machines to boot, and for the user to press their power buttons, in seconds. */
const BOOT_SECONDS = 900;

export function addOn(program: Command): void {
  const description = 'switch on the machines that can be woken, and bring the swarm and its services back';
  environmentCommand(program, 'on', description)
    .addOption(yesOption())
    .addOption(verboseOption())
    .action(async (name: string | undefined, { yes, verbose }: ScreenChoice & { yes?: true }) => {
      const target = targetOf(name);
      const { project, environment } = target;
      const screen = await openScreen(target, { verbose }, 'starting the swarm and its services');
      const record = readRecord(project.folder, environment);
      const resources = resourcesOf(target);
      // An interrupted `on` continues without showing changes: after its refresh, each stopped service looks like an
      // edit.
      if (record.unfinished === 'on' && project.isUnfinished(environment))
        print('continuing the start that was interrupted, which deploys what the files say');
      else await announceChanges('on', target, screen, yes);
      await withEnvironment(target, { signal: interruption(), resources }, (running) => switchOn(running, record));
      endInterruption();
      const run = await up({ ...target, options: ['--refresh', ...(yes ? ['--yes'] : [])] }, screen);
      if (run.status === 0) {
        await withEnvironment(target, { signal: interruption() }, unpinOtherServices);
        writeRecord(project.folder, environment, { hardwareAddresses: record.hardwareAddresses });
        project.noteFinished(environment);
        await showSummary(target, screen, run, { allNodes: true });
        return;
      }
      printError(`The swarm is not complete. After the fix, continue with: ${commandLine('on', environment)}`);
      process.exitCode = run.status;
    });
}

/** Wakes the machines, and waits for them. */
async function switchOn(running: RunningEnvironment, record: PowerRecord): Promise<void> {
  const { project, environment, resources, storedNodes: machines, signal } = running;
  const declared = declaredMacAddresses(path.join(project.folder, `Pulumi.${environment}.yaml`));
  const macAddresses = machines.flatMap(({ name }) => declared.get(name) ?? record.hardwareAddresses[name] ?? []);
  project.noteUnfinished(environment);
  writeRecord(project.folder, environment, { ...record, switchedOff: [], unfinished: 'on' });
  const instances = instancesAmong(resources);
  if (instances.length === 0) await wake(resources, { home, project: project.folder }, macAddresses);
  await waitForMachines(
    running,
    machines,
    instances.length > 0 ? onAws(instances) : AT_KNOWN_ADDRESSES,
    record.lastManager,
  );
  if (signal.aborted)
    throw new Failure({ cause: 'interrupted', fix: `to continue, run: ${commandLine('on', environment)}` });
}

/** Unpins the services that `off` has pinned and no stack has deployed again, such as those made by hand. */
async function unpinOtherServices({ onManager, withLock, signal }: RunningEnvironment): Promise<void> {
  const context = { signal, status: print };
  const { readySeconds } = withDefaultLimits({});
  // If no manager answers, the summary says so.
  await withLock('a start of the services', () =>
    removeTemporaryPins(onManager, () => true, context, readySeconds),
  ).catch((error: unknown) => {
    if (!(error instanceof NoManager)) throw error;
  });
}

/** How to wait for machines of one kind. */
interface Waiting {
  /** Returns the machines that can still come up, at their current addresses. */
  locate: (machines: readonly StoredNode[]) => Promise<readonly StoredNode[]>;
  /** What the user can do meanwhile. */
  advice: string;
}

const AT_KNOWN_ADDRESSES: Waiting = {
  locate: (machines) => Promise.resolve(machines),
  advice: 'switch on machines that do not start by themselves',
};

/**
 * Tries to start the EC2 instances in every round of the wait. Right after `off`, they still count as running, and then
 * as stopping, so a single try could be refused.
 */
export function onAws(instances: readonly Ec2Instance[]): Waiting {
  return {
    locate: async (machines) => withAddresses(machines, await startInstances(instances)),
    advice: 'instances take a few minutes to stop and start, and answer only to machines.sshFrom',
  };
}

/** Waits until all machines answer, but not longer than BOOT_SECONDS. */
export async function waitForMachines(
  access: Pick<SwarmAccess, 'logIn' | 'signal'>,
  machines: readonly StoredNode[],
  { locate, advice }: Waiting,
  lastManager: string | undefined,
  intervalMs = 3000,
): Promise<void> {
  const { signal } = access;
  const deadline = Date.now() + BOOT_SECONDS * 1000;
  let missing = [...machines];
  let shown = '';
  while (Date.now() < deadline && !signal.aborted) {
    const located = await locate(missing);
    const results = await runOn(access, located, 'true');
    const unanswered = new Set(results.filter(({ status }) => status !== 0).map(({ name }) => name));
    missing = missing.filter(({ name }) => unanswered.has(name));
    if (missing.length === 0) return;
    const names = missing.map(({ name }) => (name === lastManager ? `${name} (the last manager)` : name)).join(', ');
    if (names !== shown) print(`waiting for ${names}: ${advice}`);
    shown = names;
    await sleep(intervalMs, undefined, { signal }).catch(() => undefined);
  }
  if (!signal.aborted) print(`continuing without ${shown}`);
}
