/** The subcommands for CI (docs/teams.md). Their code is loaded on demand, as it includes the whole provider. */
import type { Command } from 'commander';
import { messageOf } from '../../core/errors';
import { requireText } from '../../core/read-text';
import { Project } from '../project/project';
import { environmentCommand, targetOf } from '../target';
import { addPreviews } from './previews';

export function addReview(program: Command): void {
  program
    .command('review')
    .description('describe what the changes since a revision do to each environment, as a pull request comment')
    .argument('[revision]', 'git revision to compare with', 'origin/main')
    .option('--without-state', 'compare the two revisions even if the state is shared; needs no secrets')
    .action(async (revision: string, { withoutState }: { withoutState?: true }) => {
      const { writeReview } = await import('./review');
      await writeReview(Project.find(), revision, withoutState === true).catch(reportUnknown);
    });
  program
    .command('comment <file>')
    .description('post the output of `review` to the pull request on GitHub or GitLab, in place of the previous one')
    .action(async (file: string) => {
      const [{ publishComment }, { forgeOf }] = await Promise.all([import('./publish'), import('./forge')]);
      await publishComment(forgeOf(process.env), requireText(file));
    });
  environmentCommand(program, 'drift', 'report manual changes (drift) without changing anything').action(
    async (name: string | undefined) => {
      const { reportDrift } = await import('./drift');
      await reportDrift(targetOf(name)).catch(reportUnknown);
    },
  );
  addPreviews(program);
}

/** Prints an error, and sets exit status 2. Status 1 is taken: it means that drift or a failing preview was found. */
function reportUnknown(error: unknown): void {
  console.error(`error: ${messageOf(error)}`);
  process.exitCode = 2;
}
