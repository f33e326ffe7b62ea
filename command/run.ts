import type { Command } from 'commander';
import { commandLine, isPackaged } from '../core/command-line';
import { selectNodes, nodesOf, runOn, textOf, prefixLines } from './nodes';
import { Project, UsageError } from './project';
import { remoteCommand, SPLIT_WARNING } from './remote-command';
import { requireOwnSwarm } from './swarm';

interface Options {
  nodes: string;
  json?: true;
  literal?: true;
}

export function addRun(program: Command): void {
  program
    .command('run')
    .description('run a command as root on all or some nodes of an environment, in parallel')
    .argument('<environment>', 'name of the environment')
    .argument('<command...>', "command for the node's shell; after --, no word is taken for an option of run")
    .option('--nodes <names>', 'names of nodes, or the roles manager or worker', '')
    .option('--json', 'print the results as JSON')
    .option('--literal', "pass each word as one argument, without the node's shell splitting or expanding it")
    .action(async (environment: string, words: string[], { nodes, json, literal }: Options) => {
      const { command, splitsWords } = remoteCommand(words, literal);
      if (splitsWords) console.error(SPLIT_WARNING);
      const sample = isPackaged() ? `${commandLine('run', environment)} uptime` : "make run CMD='uptime'";
      if (command.trim() === '') throw new UsageError(`no command is given\n  fix: add one, as in: ${sample}`);
      const target = { project: Project.find(), environment };
      const all = nodesOf(target);
      const chosen = selectNodes(all, nodes);
      await requireOwnSwarm(target, all);
      const width = Math.max(...chosen.map(({ name }) => name.length));
      const results = await runOn(chosen, command, (result) => {
        if (!json) console.log(prefixLines(result.name, width, textOf(result)));
      });
      if (json) console.log(JSON.stringify(results, undefined, 2));
      const failed = results.filter(({ status }) => status !== 0).length;
      if (failed > 0) throw new Error(`the command failed on ${failed} of ${chosen.length} nodes`);
    });
}
