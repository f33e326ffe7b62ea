/**
 * The subcommand `previews`. A preview is here a temporary environment for a pull request, such as `pr-12`, which CI
 * creates with `up --like` and deletes with `down --like`. These subcommands post its URLs, and list the ones to
 * delete.
 */
import type { Command } from 'commander';
import { Project } from '../project/project';
import { readProjectFile } from '../project/pulumi/settings';
import { PREVIEW_PREFIX } from '../project/templates';
import { environmentCommand, targetOf } from '../target';
import { print } from '../terminal/print';
import { type Forge, forgeOf } from './forge';

/** The output `endpoints`: URLs by stack and service. */
type Endpoints = Record<string, Record<string, string[]>>;

export function addPreviews(program: Command): void {
  const previews = program.command('previews').description('for CI jobs that give each pull request an environment');
  const description = 'post the addresses of an environment to the pull request, in place of the previous ones';
  environmentCommand(previews, 'comment', description).action(async (name: string | undefined) => {
    const { project, environment } = targetOf(name);
    const forge = forgeOf(process.env);
    const endpoints = project.pulumi(['stack', 'output', 'endpoints', '--json', '--stack', environment]);
    const subject = `${readProjectFile(project.folder).name}/${environment}`;
    await publishAddresses(forge, subject, JSON.parse(endpoints) as Endpoints);
  });
  previews
    .command('closed')
    .description(`list the environments named ${PREVIEW_PREFIX}<number> whose pull request is closed`)
    .option('--json', 'print the list as JSON')
    .action(async ({ json }: { json?: true }) => {
      const forge = forgeOf(process.env);
      const stacks = JSON.parse(Project.find().pulumi(['stack', 'ls', '--json'])) as { name: string }[];
      const names = stacks.map(({ name }) => name);
      const closed = await closedPreviews(forge, names);
      for (const line of json ? [JSON.stringify(closed)] : closed) print(line);
    });
}

/** @param subject project and environment, such as `shop/pr-12` */
export async function publishAddresses(forge: Forge, subject: string, endpoints: Endpoints): Promise<void> {
  // Loaded on demand, as it includes the whole provider.
  const { publishComment } = await import('./publish');
  const mark = `<!-- pulumi-swarm: addresses of ${subject} -->`;
  const items = Object.values(endpoints)
    .flatMap((services) => Object.entries(services))
    .flatMap(([service, urls]) => urls.map((url) => `- \`${service}\`: ${url}`));
  const addresses = items.length > 0 ? items.join('\n') : 'It has no site and no open port.';
  const introduction = `This pull request runs as \`${subject}\` until it is closed.`;
  await publishComment(forge, [`${mark}\n## Preview`, introduction, addresses].join('\n\n'), mark);
}

/** @throws Error if the forge doesn't know one of the pull requests */
export async function closedPreviews(forge: Forge, environments: readonly string[]): Promise<string[]> {
  const closed: string[] = [];
  for (const environment of environments) {
    const number = new RegExp(`^${PREVIEW_PREFIX}([1-9]\\d*)$`).exec(environment)?.[1];
    if (number !== undefined && (await forge.isClosed(Number(number)))) closed.push(environment);
  }
  return closed;
}
