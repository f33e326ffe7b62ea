/**
 * Installs what an environment needs on this computer, such as Pulumi. `up` does so first, and `setup` does only that.
 */
import { existsSync } from 'node:fs';
import * as path from 'node:path';
import type { Command } from 'commander';
import { Failure } from '../../core/errors';
import { devDependencies } from '../../package.json';
import { type CommandTarget, environmentCommand, targetOf } from '../target';
import { runProgram } from '../terminal/process';
import { type CommandSettings } from './settings-file';
import { requireLabSupport } from './lab';
import { Project } from './project';
import { pulumiHome } from './pulumi/settings';

const AWS_PLUGIN = 'pulumi-resource-aws';
const DOWNLOAD_MS = 900_000;

export function addSetup(program: Command): void {
  environmentCommand(program, 'setup', 'only install what an environment needs on this computer, as `up` does')
    .option('--check', 'install nothing, but fail if this computer cannot run its machines')
    .action(async (name: string | undefined, { check }: { check?: true }) => {
      const project = Project.find();
      // A program with its own settings has no environment file, and needs only Pulumi.
      if (name === undefined && project.environments.length === 0) {
        if (!check) await project.setUp();
        return;
      }
      const target = targetOf(name);
      const settings = target.project.fileOf(target.environment).settings;
      if (!check) await prepareComputer(target, settings);
      else if (settings.machines.needsLab) requireLabSupport(target);
    });
}

export async function prepareComputer(target: CommandTarget, { machines }: CommandSettings): Promise<void> {
  if (machines.needsLab) requireLabSupport(target);
  // The lab's set-up builds only the images that this environment file needs.
  process.env.LAB_IMAGES_FOR = target.project.fileOf(target.environment).path;
  await target.project.setUp(...(machines.needsLab ? ['lab'] : []));
}

/** Installs Pulumi's AWS plugin if it is missing. It is large, and few environments need it. */
export async function installAwsPlugin({ folder, variables }: Project): Promise<void> {
  const version = devDependencies['@pulumi/aws'];
  const installed = path.join(pulumiHome(folder), 'plugins', `resource-aws-v${version}`);
  const folders = [installed, ...(variables.PATH ?? '').split(path.delimiter)];
  if (folders.some((candidate) => existsSync(path.join(candidate, AWS_PLUGIN)))) return;
  console.error(`downloading Pulumi's AWS plugin, ${version}`);
  const args = ['plugin', 'install', 'resource', 'aws', version];
  if ((await runProgram('pulumi', args, { env: variables, stdio: [0, 2, 2], timeout: DOWNLOAD_MS })) === 0) return;
  throw new Failure({
    cause: "Pulumi's AWS plugin is not installed, and the download failed",
    fix: `install it with internet access: pulumi ${args.join(' ')}; or put ${AWS_PLUGIN} on PATH`,
  });
}
