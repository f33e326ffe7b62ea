/**
 * The subcommand `preview`: runs `pulumi preview`, and prints its changes on the command's own screen. With `--verbose`
 * or `--json`, the user gets Pulumi's output instead.
 */
import type { Command } from 'commander';
import { warnIfBehind } from '../project/checkout';
import { runOperation } from '../project/pulumi/operation';
import { describeUnfinished } from '../project/state/unfinished';
import { openScreen, type ScreenChoice, verboseOption } from '../screen';
import { environmentCommand, targetOf, withPulumiOptions } from '../target';
import { printError } from '../terminal/print';
import { statusUnlessInterrupted } from '../terminal/process';
import { checkOptions, limitTo, onlyOption } from './only';
import { prepareState } from './up';

interface PreviewOptions extends ScreenChoice {
  json?: true;
  only?: string[];
}

export function addPreview(program: Command): void {
  withPulumiOptions(
    environmentCommand(program, 'preview', 'show what `up` would change, without connecting to any machine'),
  )
    .addOption(onlyOption())
    .option('--json', 'print the changes in the JSON format of pulumi')
    .addOption(verboseOption())
    .action(async (name: string | undefined, more: string[], { json, only, verbose }: PreviewOptions) => {
      const target = targetOf(name, more);
      checkOptions(target, only);
      const { project, environment } = target;
      const settings = project.fileOf(environment).settings;
      await project.setUp();
      const unfinished = project.needsRefresh(environment) && describeUnfinished(target);
      if (unfinished) printError(`warning: ${unfinished}, so up may change more than the state shows`);
      // `checkpoints: false` is the setting for large swarms. There, Pulumi also gets to compare resources in parallel.
      if (!settings.checkpoints) process.env.PULUMI_PARALLEL_DIFF ??= 'true';
      const state = await prepareState(target, settings);
      if (!state.isNew) warnIfBehind(target);
      const screen = await openScreen(target, { verbose: verbose ?? json });
      const limit = only && (await limitTo(only, target, screen, state));
      // Pulumi prints lists in the outputs in full if one item changes; the changes of resources are shown anyway.
      const options = ['--suppress-outputs', ...(json ? ['--json'] : []), ...target.options, ...(limit?.options ?? [])];
      if (screen.isVerbose) {
        process.exitCode = await project.showPulumi(['preview', '--stack', environment, ...options]);
        return;
      }
      const exit = await runOperation(target, screen, 'preview', options);
      screen.printPlan('up', exit.status !== 0);
      process.exitCode = statusUnlessInterrupted(exit);
    });
}
