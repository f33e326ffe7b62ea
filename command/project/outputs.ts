/** The subcommand `outputs`, which runs `pulumi stack output`. */
import type { Command } from 'commander';
import { allowsGuests } from '../guests/refusals';
import { environmentCommand, targetOf, withPulumiOptions } from '../target';
import { requireState } from './state/presence';
import { describeUnfinished } from './state/unfinished';

export function addOutputs(program: Command): void {
  const description = 'print the outputs of an environment, such as nodes, endpoints and dockerHost';
  withPulumiOptions(environmentCommand(program, 'outputs', description))
    .option('--json', 'print the outputs as JSON')
    .option('--show-secrets', 'print secrets in plain text')
    .action(async (name: string | undefined, more: string[], { json, showSecrets }: OutputsOptions) => {
      const { project, environment, options } = targetOf(name, more);
      requireState({ project, environment });
      const unfinished = describeUnfinished({ project, environment });
      if (unfinished) console.error(`warning: ${unfinished}, so the outputs may be outdated`);
      const chosen = [...(json ? ['--json'] : []), ...(showSecrets ? ['--show-secrets'] : [])];
      const args = ['stack', 'output', ...chosen, '--stack', environment, ...options];
      const isForPeople = !json && options.length === 0;
      if (isForPeople && allowsGuests({ project, environment }))
        process.stdout.write(withoutTarget(project.pulumi(args)));
      else process.exitCode = await project.showPulumi(args);
    });
}

/** Replaces the value of the output `target` by a hint. It would fill the screen, and only guests' programs read it. */
function withoutTarget(table: string): string {
  return table.replace(/^( +target +)\{.*$/m, '$1(for guests; --json shows it)');
}

interface OutputsOptions {
  json?: true;
  showSecrets?: true;
}
