/**
 * `init --ci`: writes the workflows for GitHub or GitLab into the repository that contains the project, and prints
 * which secrets they need.
 */
import { spawnSync } from 'node:child_process';
import * as path from 'node:path';
import { valueAt } from '../../../config/file/edit';
import { commandLine, page } from '../../../core/command-line';
import { Failure, withFix } from '../../../core/errors';
import { requireText } from '../../../core/read-text';
import type { NamedEnvironment } from '../../target';
import { print, printError } from '../../terminal/print';
import { type CommandSettings } from '../settings-file';
import { writeAndList } from '../new-files';
import type { Project } from '../project';
import { readProjectFile } from '../pulumi/settings';
import { isCopy, isTemporary } from '../templates';
import { isIgnored } from './gitignore';
import { neededFiles } from './needed-files';
import { workflowFiles, type CI_SYSTEMS } from './workflows';
import { canDeploy, stateSecrets, type WorkflowSettings } from './workflows/settings';

/** @throws Error at the end if a workflow file exists with other contents; that file isn't changed */
export function setUpCi(project: Project, system: (typeof CI_SYSTEMS)[number]): void {
  const repository = repositoryOf(project.folder);
  const backend = readProjectFile(project.folder).backend?.url;
  const permanent = project.environments.filter((environment) => !isTemporary({ project, environment }));
  const environmentsWith = (test: (settings: CommandSettings) => boolean): string[] =>
    permanent.filter((name) => test(project.fileOf(name).settings));
  const settings: WorkflowSettings = {
    folder: path.relative(repository, project.folder) || '.',
    backend,
    environments: environmentsWith(({ machines }) => !machines.isLocal),
    usesAws: environmentsWith(({ machines }) => machines.needsAws).length > 0,
    onContainers: environmentsWith(({ kind }) => kind === 'containers'),
    origins: originsIn(project),
    // Previews of pull requests need a shared state.
    template: backend === undefined ? undefined : templateIn(project),
  };
  const files = Object.entries(workflowFiles(system, settings)).map(
    ([file, text]) => [path.relative(project.folder, path.join(repository, file)), text] as const,
  );
  const kept = writeAndList(project.folder, Object.fromEntries(files));
  for (const environment of settings.environments.concat(settings.template ?? []))
    warnOfIgnoredFiles({ project, environment });
  print(adviceFor(system, settings));
  const differing = files.filter(
    ([file, text]) => kept.includes(file) && requireText(path.join(project.folder, file)) !== text,
  );
  if (differing.length === 0) return;
  throw new Failure({
    cause: `${differing.map(([file]) => file).join(', ')}: differs from what this project needs, and was not changed`,
    fix: 'move the file away, run this again, then copy your own changes into the new file',
  });
}

/**
 * Returns the temporary environment that each pull request gets a copy of; of several, the one named `preview`.
 * @throws Failure if there are several, and none has that name
 */
function templateIn(project: Project): string | undefined {
  const templates = project.environments.filter(
    (environment) => isTemporary({ project, environment }) && !isCopy({ project, environment }),
  );
  if (templates.length <= 1) return templates[0];
  if (templates.includes('preview')) return 'preview';
  throw new Failure({
    cause: `${templates.join(' and ')} are temporary, so it is not clear which of them pull requests get`,
    fix: 'rename the file for pull requests to Pulumi.preview.yaml',
  });
}

/** Maps each environment with `build.from` to the environment that it takes its images from. */
function originsIn(project: Project): Record<string, string> {
  const origins: Record<string, string> = {};
  for (const name of project.environments) {
    const from = valueAt(project.fileOf(name).merged.value, ['build', 'from']);
    if (typeof from === 'string') origins[name] = from;
  }
  return origins;
}

function warnOfIgnoredFiles(target: NamedEnvironment): void {
  const { project, environment } = target;
  const ignored = neededFiles(target).filter(isIgnored);
  const outermost = ignored.filter((file) => !ignored.some((folder) => file.startsWith(`${folder}${path.sep}`)));
  if (outermost.length === 0) return;
  printError(
    withFix(
      [
        `warning: ${environment} needs files that git ignores, and that CI jobs therefore lack:`,
        ...outermost.map((file) => path.relative(project.folder, file)),
      ],
      `encrypt their secrets (${page('stacks.md#files-with-secrets')}): ${commandLine('secret set', environment, 'stacks.<stack>.variables.<NAME>')}`,
      'commit a file without secrets, or create the file in the CI job',
    ),
  );
}

/** Returns the top folder of the git repository; the project's folder if there is no repository yet. */
function repositoryOf(folder: string): string {
  const { status, stdout } = spawnSync('git', ['rev-parse', '--show-cdup'], { cwd: folder, encoding: 'utf8' });
  return status === 0 ? path.resolve(folder, stdout.trim()) : folder;
}

function adviceFor(system: string, settings: WorkflowSettings): string {
  const secrets = [
    ...(system === 'gitlab' ? ['GITLAB_TOKEN'] : []),
    ...stateSecrets(settings),
    ...(canDeploy(settings) || settings.template !== undefined ? ['SSH_PRIVATE_KEY'] : []),
  ];
  return [
    ...(secrets.length > 0
      ? [
          'Add these secrets to the repository:',
          ...secrets.map((name) => `  ${name}`),
          `See ${page('teams.md#pull-requests-and-ci')}`,
        ]
      : []),
    ...(settings.template === undefined
      ? []
      : [
          'Whoever may push a branch gets these secrets, and with the SSH key is root on the machines of the previews.',
        ]),
    ...(system === 'gitlab' ? ['Merge requests only get a variable if you turn off its "Protect variable".'] : []),
    ...(settings.backend === undefined
      ? [
          `Jobs that deploy and find drift need a shared state. Move the state:\n  ${commandLine('state move <url>')}\nThen run init --ci again.`,
        ]
      : []),
  ].join('\n');
}
