/** Switches machines on, each kind in its own way. */
import { execFile } from 'node:child_process';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { messageOf } from '../../core/errors';
import { wakeOnLan } from './wake-on-lan';

/** A resource of an environment's state. */
interface MadeResource {
  type: string;
  id?: string;
  inputs?: { environment?: Record<string, string> };
  outputs?: { arn?: string };
}

interface Place {
  /** Folder of the scripts: the clone, or the npm package. */
  home: string;
  /** Folder of the project. */
  project: string;
}

const VIRTUALBOX_SCRIPT = 'components/machines/virtualbox/vm';
const LAB_SCRIPT = 'lab/lab';

/**
 * Switches on all machines that allow it: AWS instances, machines of VirtualBox and of the lab, and others over their network
 * cards.
 * @param hardwareAddresses addresses of the network cards
 * @returns whether machines may have other addresses now
 */
export async function wake(
  resources: readonly MadeResource[],
  { home, project }: Place,
  hardwareAddresses: readonly string[],
): Promise<{ mayHaveMoved: boolean }> {
  const instances = resources.filter(({ type }) => type === 'aws:ec2/instance:Instance');
  if (instances.length > 0) {
    await startInstances(instances);
    return { mayHaveMoved: true };
  }
  const run = async (script: string, words: string[], settings: Record<string, string>): Promise<unknown> =>
    promisify(execFile)(path.join(home, script), words, { cwd: project, env: { ...process.env, ...settings } });
  const group = virtualBoxGroup(resources);
  // `lab up` only boots machines after a restart of this computer, so each is booted by its own settings.
  const lab = resources.flatMap(({ inputs }) => (inputs?.environment?.MACHINE_PORTS ? [inputs.environment] : []));
  if (group) await run(VIRTUALBOX_SCRIPT, ['start'], group);
  else if (lab.length > 0) await Promise.all(lab.map((settings) => run(LAB_SCRIPT, ['machine', 'up'], settings)));
  else if (hardwareAddresses.length > 0) {
    // The user can still press the power buttons.
    await wakeOnLan(hardwareAddresses).catch((error: unknown) => {
      console.error(`warning: Wake-on-LAN failed: ${messageOf(error)}`);
    });
  }
  return { mayHaveMoved: false };
}

/** Returns the settings of the VirtualBox script for the environment; undefined if it has no machines on VirtualBox. */
function virtualBoxGroup(resources: readonly MadeResource[]): Record<string, string> | undefined {
  const settings = resources.map(({ inputs }) => inputs?.environment);
  const found = settings.find((environment) => environment?.VM_GROUP !== undefined);
  return found && { VM_GROUP: found.VM_GROUP ?? '', VM_SUBNET: found.VM_SUBNET ?? '' };
}

/** Starts EC2 instances with AWS's own command line, which has the user's login. */
async function startInstances(instances: readonly MadeResource[]): Promise<void> {
  const ids = instances.flatMap(({ id }) => id ?? []);
  // arn:aws:ec2:eu-central-1:123456789012:instance/i-0abc
  const region = instances[0]?.outputs?.arn?.split(':')[3] ?? '';
  const options = ['--region', region, '--instance-ids', ...ids];
  const ec2 = (...words: string[]): Promise<unknown> =>
    promisify(execFile)('aws', ['ec2', ...words, ...options], { env: process.env });
  try {
    await ec2('start-instances');
    await ec2('wait', 'instance-running');
  } catch (error) {
    const command = `aws ec2 start-instances ${options.join(' ')}`;
    throw new Error(
      `the instances can't be started: ${messageOf(error)}\n  fix: start them in the console of AWS, or: ${command}`,
      { cause: error },
    );
  }
}
