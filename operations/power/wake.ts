/** Switches machines on, each kind in its own way. For AWS, see ec2.ts. */
import { execFile } from 'node:child_process';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { messageOf } from '../../core/errors';
import { wakeOnLan } from './wake-on-lan';

/**
 * A resource in Pulumi's state. Containers, and machines of VirtualBox and the lab, are created by a script. The
 * variables of that script, in `inputs.environment`, tell which kind a machine is.
 */
interface MadeResource {
  inputs?: { environment?: Record<string, string> };
}

interface Folders {
  /** Folder of the scripts: the clone, or the npm package. */
  home: string;
  /** Folder of the project. */
  project: string;
}

const VIRTUALBOX_SCRIPT = 'components/machines/virtualbox/vm';
const CONTAINERS_SCRIPT = 'components/machines/containers/containers';
const LAB_SCRIPT = 'lab/lab';

/**
 * Switches machines on. Containers, and machines of VirtualBox and the lab, are started by their scripts. Any other
 * machines get Wake-on-LAN.
 * @param hardwareAddresses addresses of the network cards
 */
export async function wake(
  resources: readonly MadeResource[],
  { home: packageFolder, project }: Folders,
  hardwareAddresses: readonly string[],
): Promise<void> {
  const run = async (script: string, words: string[], settings: Record<string, string>): Promise<unknown> =>
    promisify(execFile)(path.join(packageFolder, script), words, {
      cwd: project,
      env: { ...process.env, ...settings },
    });
  const group = virtualBoxGroup(resources);
  // `lab up` only boots machines after a restart of this computer, so each is booted by its own settings.
  const lab = resources.flatMap(({ inputs }) => (inputs?.environment?.MACHINE_PORTS ? [inputs.environment] : []));
  if (containerGroups(resources).length > 0) await startContainers(resources, packageFolder);
  else if (group) await run(VIRTUALBOX_SCRIPT, ['start'], group);
  else if (lab.length > 0) await Promise.all(lab.map((settings) => run(LAB_SCRIPT, ['machine', 'up'], settings)));
  else if (hardwareAddresses.length > 0) {
    // A failure is only a warning, as the user can still press the power buttons.
    await wakeOnLan(hardwareAddresses).catch((error: unknown) => {
      console.error(`warning: Wake-on-LAN failed: ${messageOf(error)}`);
    });
  }
}

/**
 * Starts the containers of an environment that are stopped, and waits until its machines answer.
 * @returns true if a machine was stopped
 */
export async function startContainers(resources: readonly MadeResource[], packageFolder: string): Promise<boolean> {
  let started = '';
  for (const group of containerGroups(resources)) {
    const groupSettings = resources
      .map(({ inputs }) => inputs?.environment)
      .filter((one) => one?.CONTAINER_GROUP === group);
    const env = {
      ...process.env,
      CONTAINER_GROUP: group,
      MACHINES: groupSettings.map((one) => one?.MACHINE ?? '').join(' '),
    };
    try {
      const { stdout, stderr } = await promisify(execFile)(path.join(packageFolder, CONTAINERS_SCRIPT), ['start'], {
        env,
      });
      process.stderr.write(stderr);
      started += stdout;
    } catch (error) {
      // The script's own message follows the line with its path.
      throw new Error(
        messageOf(error)
          .replace(/^Command failed: .*\n(?=.)/, '')
          .trim(),
        { cause: error },
      );
    }
  }
  return started !== '';
}

function containerGroups(resources: readonly MadeResource[]): string[] {
  return [...new Set(resources.flatMap(({ inputs }) => inputs?.environment?.CONTAINER_GROUP ?? []))];
}

/** Returns the settings of the VirtualBox script for the environment; undefined if it has no machines on VirtualBox. */
function virtualBoxGroup(resources: readonly MadeResource[]): Record<string, string> | undefined {
  const settings = resources.map(({ inputs }) => inputs?.environment);
  const found = settings.find((environment) => environment?.VM_GROUP !== undefined);
  return found && { VM_GROUP: found.VM_GROUP ?? '', VM_SUBNET: found.VM_SUBNET ?? '' };
}
