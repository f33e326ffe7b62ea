/** Sets up CI for a project, in the repository that contains it. */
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

/** @throws Error if a file exists with other contents, which then stays */
export function setUpCi(project: Project, system: (typeof CI_SYSTEMS)[number]): void {
  const top = repositoryOf(project.folder);
  const backend = readProjectFile(project.folder).backend?.url;
  const lasting = project.environments.filter((environment) => !isTemporary({ project, environment }));
  const environmentsWith = (test: (settings: CommandSettings) => boolean): string[] =>
    lasting.filter((name) => test(project.fileOf(name).settings));
  const settings: WorkflowSettings = {
    folder: path.relative(top, project.folder) || '.',
    backend,
    environments: environmentsWith(({ machines }) => !machines.isLocal),
    usesAws: environmentsWith(({ machines }) => machines.needsAws).length > 0,
    onContainers: environmentsWith(({ kind }) => kind === 'containers'),
    origins: originsIn(project),
    template: backend === undefined ? undefined : templateIn(project),
  };
  const files = Object.entries(workflowFiles(system, settings)).map(
    ([file, text]) => [path.relative(project.folder, path.join(top, file)), text] as const,
  );
  const kept = writeAndList(project.folder, Object.fromEntries(files));
  for (const environment of settings.environments.concat(settings.template ?? []))
    warnOfIgnoredFiles({ project, environment });
  print(adviceFor(system, settings));
  const others = files.filter(
    ([file, text]) => kept.includes(file) && requireText(path.join(project.folder, file)) !== text,
  );
  if (others.length === 0) return;
  throw new Failure({
    cause: `${others.map(([file]) => file).join(', ')}: differs from what this project needs, and was not changed`,
    fix: 'move the file away, run this again, then copy your own changes into the new file',
  });
}

/** Returns the temporary environment from which previews are made. @throws Failure if that isn't clear */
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

function originsIn(project: Project): Record<string, string> {
  const origins: Record<string, string> = {};
  for (const name of project.environments) {
    const from = valueAt(project.fileOf(name).merged.value, ['build', 'from']);
    if (typeof from === 'string') origins[name] = from;
  }
  return origins;
}

function warnOfIgnoredFiles(stack: NamedEnvironment): void {
  const { project, environment } = stack;
  const ignored = neededFiles(stack).filter(isIgnored);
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

/** Returns the top folder of the git repository; the project's own if there is none yet. */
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
