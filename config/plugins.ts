/** Checks whether the official Pulumi plugins `docker` and `command` can work on this computer. */
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { version as dockerVersion } from '@pulumi/docker/package.json';
import type { Problem } from '../core/problem';
import { isBuiltOnNodes } from '../core/registries';
import type { ParsedEnvironment } from './environment';

/**
 * Reports official plugins that the environment needs but that are neither installed nor can be downloaded
 * automatically, as on a computer that reaches only package registries.
 */
export function pluginProblems({ images }: Pick<ParsedEnvironment, 'images'>): Problem[] {
  if (process.env.PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION !== 'true') return [];
  const pushed = images.filter(({ repository, from }) => !isBuiltOnNodes(repository) && !from);
  if (pushed.length === 0 || hasPlugin('docker', dockerVersion)) return [];
  const message =
    `pushing to a registry needs the official Pulumi plugin docker ${dockerVersion}, which isn't installed; install it with: ` +
    `pulumi plugin install resource docker ${dockerVersion}`;
  // Only the image of a service with `build` has a dot in its name: <stack>.<service>.
  const paths = new Set(pushed.map(({ name }) => (name.includes('.') ? 'build.registry' : 'images')));
  return [...paths].map((at) => ({ path: at, message }));
}

/**
 * Warns of an SSH_AUTH_SOCK whose agent is gone: with it, the official plugin `command` fails on every host, whatever
 * key it is given. Our command unsets the variable for Pulumi; this is for runs of plain Pulumi.
 */
export function agentWarnings(): string[] {
  const { SSH_AUTH_SOCK: agent } = process.env;
  if (!agent || fs.existsSync(agent)) return [];
  return [
    `SSH_AUTH_SOCK points to an SSH agent that doesn't exist (${agent}), so hosts without agentSocketPath can't be ` +
      'set up; run: unset SSH_AUTH_SOCK',
  ];
}

/**
 * Returns true if remote commands run in the official plugin `command`, not in the project's replacement
 * (setup/locate).
 */
export function usesOfficialCommandPlugin(): boolean {
  return process.env.SWARM_COMMAND_PLUGIN === undefined;
}

/** Returns true if Pulumi finds the plugin on PATH or in its plugin folder. */
export function hasPlugin(name: string, version: string): boolean {
  const { PATH = '', PULUMI_HOME = path.join(os.homedir(), '.pulumi') } = process.env;
  const folders = [...PATH.split(path.delimiter), path.join(PULUMI_HOME, 'plugins', `resource-${name}-v${version}`)];
  return folders.some((folder) => fs.existsSync(path.join(folder, `pulumi-resource-${name}`)));
}
