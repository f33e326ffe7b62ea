/** The subcommands `state move`, `state unlock` and `state new` (docs/teams.md). */
import type { Command } from 'commander';
import { commandLine, page } from '../../../core/command-line';
import { Failure, usageError } from '../../../core/errors';
import { environmentCommand, targetOf } from '../../target';
import { Project } from '../project';
import { backendOf, hasOwnBackend, hasPassphrase } from '../pulumi/settings';
import { BACKEND_HELP, backendNeeds, backendUrl } from './backend-url';
import { moveStates } from './move';
import { findStack, requirePassphrase } from './presence';
import { needsKeyOfState } from './salt';
import { initState } from './stack';
import { unlock } from './unlock';

export function addState(program: Command): void {
  const state = program
    .command('state')
    .description('share the state with a team, unlock it, or begin again after its loss');
  state
    .command('move')
    .description('move the states of all environments from the folder .state to a shared backend')
    .argument('[url]', `${BACKEND_HELP}; default: the backend that is set`)
    .action(async (url: string | undefined) => {
      const project = Project.find();
      const backend = destinationOf(project, url);
      await moveStates(project, backend);
      console.log(`Pulumi.yaml names the backend: commit it.\n${backendNeeds(backend, hasPassphrase(project.folder))}`);
    });
  environmentCommand(state, 'unlock', 'remove the lock of a run that has died on another computer')
    .option('-y, --yes', 'do not ask')
    .action((name: string | undefined, options: { yes?: true }) => unlock(targetOf(name), options));
  environmentCommand(state, 'new', 'begin an empty state in place of a lost one').action(
    async (name: string | undefined) => {
      const target = targetOf(name);
      const { project, environment } = target;
      const { document } = project.fileOf(environment);
      if (findStack(target).exists) throw new Error(`${environment} has a state already`);
      if (needsKeyOfState(document)) {
        throw new Failure({
          cause: `the key for the encrypted values in Pulumi.${environment}.yaml was in its state; a new one can't read them`,
          fix: `remove each encrypted value, and set it again afterwards: ${commandLine('secret remove', environment, '<name>')}`,
        });
      }
      requirePassphrase(target);
      await initState(target);
      console.log(`${environment} has an empty state. To take its swarm over: ${commandLine('up', environment)}`);
    },
  );
}

/** Returns the backend for `state move`. If the project is already set to a shared backend, that is the only choice. */
function destinationOf({ folder }: Project, url: string | undefined): string {
  if (hasOwnBackend(folder)) return backendUrl(url ?? '');
  if (url === undefined || backendUrl(url) === backendOf(folder)) return backendUrl(backendOf(folder));
  throw usageError(
    'the project uses a shared backend already, and this only moves states out of .state',
    `see ${page('teams.md#state-and-outputs')}`,
  );
}
