/** Starts EC2 instances with AWS's own command line, which has the user's login. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Failure, messageOf } from '../../core/errors';
import { type ManagerEndpoint } from '../../core/swarm/endpoints';

export interface Ec2Instance {
  id: string;
  region: string;
}

/** What `aws ec2 describe-instances` says of an instance. */
export interface Described {
  InstanceId: string;
  State: { Name: 'pending' | 'running' | 'stopping' | 'stopped' | 'shutting-down' | 'terminated' };
  PrivateIpAddress?: string;
  PublicIpAddress?: string;
}

/** Lists the instances in an environment's state. */
export function instancesAmong(resources: readonly { type: string; id?: string; outputs?: object }[]): Ec2Instance[] {
  return resources
    .filter(({ type }) => type === 'aws:ec2/instance:Instance')
    .map(({ id = '', outputs }) => {
      // arn:aws:ec2:eu-central-1:123456789012:instance/i-0abc
      const { arn = '' } = outputs as { arn?: string };
      return { id, region: arn.split(':')[3] ?? '' };
    });
}

/**
 * Starts the instances that are stopped; EC2 refuses to start one that is still stopping.
 * @returns all that aren't terminated, as they were before
 */
export async function startInstances(instances: readonly Ec2Instance[]): Promise<Described[]> {
  const regions = [...new Set(instances.map(({ region }) => region))].map(async (region) => {
    const ids = instances.filter((instance) => instance.region === region).map(({ id }) => id);
    // With --instance-ids, one instance that no longer exists would be an error.
    const answer = await ec2(region, 'describe-instances', '--filters', `Name=instance-id,Values=${ids.join(',')}`);
    const { Reservations } = JSON.parse(answer) as { Reservations: { Instances: Described[] }[] };
    const found = Reservations.flatMap(({ Instances }) => Instances);
    const stopped = found.filter(({ State }) => State.Name === 'stopped').map(({ InstanceId }) => InstanceId);
    if (stopped.length > 0) await ec2(region, 'start-instances', '--instance-ids', ...stopped);
    return found.filter(({ State }) => !['shutting-down', 'terminated'].includes(State.Name));
  });
  return (await Promise.all(regions)).flat();
}

/**
 * Returns the machines that are among these instances, each with the SSH host at which it can be reached now. That is
 * the instance's current public address, or its private one if the machine was reached at that before. The host is
 * empty unless the instance runs.
 */
export function withAddresses<Machine extends Pick<ManagerEndpoint, 'address' | 'connection'>>(
  machines: readonly Machine[],
  instances: readonly Described[],
): Machine[] {
  return machines.flatMap((machine) => {
    const { address, connection } = machine;
    const instance = instances.find(({ PrivateIpAddress }) => PrivateIpAddress === address);
    if (!instance) return [];
    const current = connection.host === address ? address : (instance.PublicIpAddress ?? '');
    return { ...machine, connection: { ...connection, host: instance.State.Name === 'running' ? current : '' } };
  });
}

async function ec2(region: string, ...words: string[]): Promise<string> {
  const args = ['ec2', ...words, '--region', region, '--output', 'json'];
  try {
    return (await promisify(execFile)('aws', args, { env: process.env, maxBuffer: Infinity })).stdout;
  } catch (error) {
    const { code, stderr = '' } = error as { code?: unknown; stderr?: string };
    const [cause, fix] =
      code === 'ENOENT'
        ? ['the command aws is not installed', 'install the AWS CLI']
        : [stderr.trim() || messageOf(error), 'correct that'];
    throw new Failure(
      {
        cause: `the instances can't be started: ${cause}`,
        fix: `${fix}, then run this again; or start them in the console of AWS, then run: pulumi-swarm up --refresh`,
      },
      { cause: error },
    );
  }
}
