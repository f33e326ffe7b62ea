/** Shows nodes, quorum, services, ports, schedules and backups of a running swarm, with reasons for problems. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { messageOf } from '../../core/errors';
import { readHealth, describeHealth } from '../../operations/health';
import { backupNodesAmong } from '../data/backup-nodes';
import { withEnvironment } from '../open';
import {
  encryptedResourcesOf,
  httpsAmong,
  exposuresOf,
  stacksAmong,
  filteringNodesAmong,
  pendingAmong,
} from '../stored';
import { environmentCommand, targetOf } from '../target';
import { interruption } from '../terminal/process';

const WATCH_MILLISECONDS = 2000;
const CLEAR_SCREEN = '\x1b[2J\x1b[H';

export function addStatus(program: Command): void {
  environmentCommand(
    program,
    'status',
    'show nodes, quorum, services, ports, schedules and backups, with the reasons for problems',
  )
    .option('--json', 'print the status as JSON')
    .option('--watch', 'refresh every two seconds')
    .action((name: string | undefined, { json, watch }: { json?: true; watch?: true }) =>
      withEnvironment(targetOf(name), { signal: interruption() }, async (running) => {
        const { environment, resources, nodes, signal } = running;
        const stacks = stacksAmong(resources);
        const declared = {
          nodes,
          exposures: exposuresOf(stacks),
          failedStacks: stacks.filter(({ hasFailed }) => hasFailed).map((stack) => stack.name),
          pending: pendingAmong(resources),
          backupNodes: backupNodesAmong(resources),
          filteringNodes: filteringNodesAmong(resources),
          isReplacingFilters: () =>
            encryptedResourcesOf(running).some(({ type, delete: isOld }) => type === 'swarm:index:PortFilter' && isOld),
          https: httpsAmong(resources),
        };
        const show = async (): Promise<boolean> => {
          const health = await readHealth(declared, running);
          console.log(json ? JSON.stringify(health, undefined, 2) : await describeHealth(environment, health, running));
          return health.isHealthy;
        };
        if (watch) await repeat(show, signal);
        else if (!(await show())) process.exitCode = 1;
      }),
    );
}

async function repeat(show: () => Promise<unknown>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    process.stdout.write(CLEAR_SCREEN);
    await show().catch((error: unknown) => {
      console.log(messageOf(error));
    });
    await sleep(WATCH_MILLISECONDS, undefined, { signal }).catch(() => undefined);
  }
}
