import { text } from 'node:stream/consumers';
import type { Command } from 'commander';
import { operationContext } from '../operations/context';
import { Access } from '../provider/shared/access';
import { SHORT_TIMEOUTS } from '../provider/shared/inputs';
import { addConfirmDown } from './confirm-removals';
import { environmentCommand, targetOf, withPulumiOptions } from './environment';
import { nodesAmong, resourcesIn, type Resource } from './nodes';
import { yesOption } from './question';
import { whatStays } from './removals';
import { interruption } from './swarm';

export function addDown(program: Command): void {
  const description = 'delete an environment with its state and all machines created for it';
  withPulumiOptions(environmentCommand(program, 'down', description))
    .addOption(yesOption())
    .action(async (name: string | undefined, more: string[], { yes }: { yes?: true }) => {
      const { project, environment, options } = targetOf(name, more);
      process.exitCode = await project.run('destroy', [...(yes ? ['--yes'] : []), environment, ...options]);
    });
  addConfirmDown(program);
  // tools/destroy passes the state from before the deletion on standard input.
  program.command('after-down', { hidden: true }).action(async () => {
    await reportExistingMachines(resourcesIn(await text(process.stdin)));
  });
}

/** Prints what stays on the machines. @throws Error unless each is known to have left the swarm */
async function reportExistingMachines(resources: readonly Resource[]): Promise<void> {
  if (nodesAmong(resources).length === 0) return;
  console.log(['The machines keep Docker and their set-up.', ...whatStays(resources, resources)].join('\n'));
  const remaining = await possibleMembers(resources);
  if (remaining.length === 0) return;
  throw new Error(
    `the environment is deleted, but its containers may still run on ${remaining.join(', ')}\n` +
      '  fix: unless such a machine is gone for good, run on it: docker swarm leave --force',
  );
}

/** Lists the machines that may still be in the swarm, each with the reason. The provider removes a node that is Down. */
async function possibleMembers(resources: readonly Resource[]): Promise<string[]> {
  const nodeIds = new Set(resources.flatMap(({ outputs = {} }) => ('nodeId' in outputs ? [outputs.nodeId] : [])));
  const access = new Access();
  const signal = interruption();
  const found = await Promise.all(
    nodesAmong(resources).map(async ({ name, connection }) => {
      try {
        const machine = { name, connection: { ...connection, ...SHORT_TIMEOUTS } };
        const context = operationContext(name, signal, () => undefined);
        const { api } = await access.connect(machine, context);
        return nodeIds.has((await api.info({ signal })).Swarm.NodeID) ? [`${name} (has not left the swarm)`] : [];
      } catch {
        return [`${name} (unreachable)`];
      }
    }),
  );
  await access.close();
  return found.flat();
}
