import type { Command } from 'commander';
import { warnIfBehind } from '../project/checkout';
import { readEnvironment, settingsIn } from '../project/environment-file';
import { describeUnfinished } from '../project/state/unfinished';
import { environmentCommand, targetOf, withPulumiOptions } from '../target';
import { checkOptions, limitTo, onlyOption } from './only';
import { prepareState } from './up';

export function addPreview(program: Command): void {
  withPulumiOptions(
    environmentCommand(program, 'preview', 'show what `up` would change, without connecting to any machine'),
  )
    .addOption(onlyOption())
    .option('--json', 'print the changes in the JSON format of pulumi')
    .action(async (name: string | undefined, more: string[], { json, only }: { json?: true; only?: string[] }) => {
      const target = targetOf(name, more);
      checkOptions(target, only);
      const { project, environment } = target;
      const settings = readEnvironment(project, environment, settingsIn);
      await project.setUp();
      const unfinished = project.needsRefresh(environment) && describeUnfinished(target);
      if (unfinished) console.error(`warning: ${unfinished}, so up may change more than the state shows`);
      // For large swarms: Pulumi checks the next resource while the provider compares one.
      if (!settings.checkpoints) process.env.PULUMI_PARALLEL_DIFF ??= 'true';
      const state = await prepareState(target, settings);
      if (!state.isNew) warnIfBehind(target);
      const options = [...target.options, ...(only ? limitTo(only, target, state).options : [])];
      // Pulumi prints lists in the outputs in full if one item changes; the changes of resources are shown anyway.
      const args = ['preview', '--stack', environment, '--suppress-outputs', ...(json ? ['--json'] : []), ...options];
      process.exitCode = await project.showPulumi(args);
    });
}
