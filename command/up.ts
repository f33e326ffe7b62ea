import type { Command } from 'commander';
import { addConfirmUp } from './confirm-removals';
import { environmentCommand, targetOf, withPulumiOptions } from './environment';
import { yesOption } from './question';

export function addUp(program: Command): void {
  withPulumiOptions(environmentCommand(program, 'up', 'create or update an environment, and show a summary'))
    .option('--refresh', 'first read the real state, to repair what was changed manually or was down')
    .addOption(yesOption())
    .action(async (name: string | undefined, more: string[], { refresh, yes }: { refresh?: true; yes?: true }) => {
      const { project, environment, options } = targetOf(name, more);
      const chosen = [...(refresh ? ['--refresh'] : []), ...(yes ? ['--yes'] : [])];
      const changed = await project.run('change', ['up', environment, ...chosen, ...options]);
      process.exitCode = changed === 0 ? await project.run('change', ['summary', environment]) : changed;
    });
  addConfirmUp(program);
}
