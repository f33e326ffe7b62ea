import type { Command } from 'commander';
import { environmentCommand, targetOf, withPulumiOptions } from '../target';
import { requireState } from './state/presence';

export function addOutputs(program: Command): void {
  const description = 'print the outputs of an environment, such as nodes, endpoints and dockerHost';
  withPulumiOptions(environmentCommand(program, 'outputs', description))
    .option('--json', 'print the outputs as JSON')
    .option('--show-secrets', 'print secrets in plain text')
    .action(async (name: string | undefined, more: string[], { json, showSecrets }: OutputsOptions) => {
      const { project, environment, options } = targetOf(name, more);
      requireState({ project, environment });
      if (project.isUnfinished(environment)) {
        console.error(`warning: ${environment} is off or its last run is unfinished, so its outputs may be outdated`);
      }
      const chosen = [...(json ? ['--json'] : []), ...(showSecrets ? ['--show-secrets'] : [])];
      const args = ['stack', 'output', ...chosen, '--stack', environment, ...options];
      process.exitCode = await project.showPulumi(args);
    });
}

interface OutputsOptions {
  json?: true;
  showSecrets?: true;
}
