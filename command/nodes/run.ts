/** The subcommand `run`: runs a shell command as root on the nodes, in parallel, and prints each node's output. */
import type { Command } from 'commander';
import { commandLine } from '../../core/command-line';
import { usageError } from '../../core/errors';
import { withEnvironment } from '../open';
import { Project } from '../project/project';
import { ENVIRONMENT_HELP } from '../target';
import { machineLog } from '../terminal/node-lines';
import { remoteCommand, SPLIT_WARNING } from '../terminal/remote-command';
import { nodesOption, runOnNode, selectNodes, textOf } from './run-on';

interface RunOptions {
  nodes: string;
  json?: true;
  literal?: true;
}

export function addRun(program: Command): void {
  program
    .command('run')
    .description('run a command as root on all or some nodes, in parallel')
    .argument('[environment]', ENVIRONMENT_HELP)
    .argument('<command...>', "command for the node's shell; after --, no word is taken for an option of run")
    .addOption(nodesOption())
    .option('--json', 'print the results as JSON')
    .option('--literal', "pass each word as one argument, without the node's shell splitting or expanding it")
    .action(async (environment: string, words: string[], { nodes, json, literal }: RunOptions) => {
      const { command, splitsWords } = remoteCommand(words, literal);
      if (splitsWords) console.error(SPLIT_WARNING);
      const sample = commandLine('run', environment, 'uptime');
      if (command.trim() === '') throw usageError('no command is given', `add one, as in: ${sample}`);
      const results = await withEnvironment({ project: Project.find(), environment }, {}, async (running) => {
        const chosen = selectNodes(running.nodes, nodes);
        await running.requireOwnSwarm();
        const log = machineLog(chosen);
        const runs = chosen.map(async (node) => {
          const result = await runOnNode(running, node, command);
          if (!json) log(node.name, textOf(result));
          return result;
        });
        return Promise.all(runs);
      });
      if (json) console.log(JSON.stringify(results, undefined, 2));
      const failed = results.filter(({ status }) => status !== 0).length;
      if (failed > 0) throw new Error(`the command failed on ${failed} of ${results.length} nodes`);
    });
}
