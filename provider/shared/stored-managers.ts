/**
 * Finds a swarm's managers in the state. Pulumi gives a provider only the properties of one resource at a time, and
 * `pulumi destroy` comes to the Cluster after its nodes, so the provider has the state exported.
 */
import { execFile } from 'node:child_process';
import { readlink } from 'node:fs/promises';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { messageOf, StepError } from '../../core/errors';
import { grouped } from '../../core/records';
import { withoutRoute } from '../../core/ssh/login';
import { environmentOf, nameOf } from '../protocol/urn';
import { SIGNATURE_KEY, type PropertyMap } from '../protocol/values';
import { withoutConnectionLines } from './connection-encoding';
import { type ManagerEndpoint } from './endpoints';

/** Limit for the export, which takes about a second for 1,000 nodes in a folder. */
const EXPORT_MS = 120_000;
/** A read can fail while Pulumi writes a checkpoint: in a folder, the attributes beside the state aren't replaced atomically. */
const ATTEMPTS = 5;

/** A resource in an exported state, whose secrets are encrypted. */
export interface StoredResource {
  type: string;
  inputs?: PropertyMap;
  outputs?: PropertyMap;
}

/** Reads the state at most once in a run. */
export class StoredManagers {
  private swarms?: Promise<Map<string, ManagerEndpoint[]>>;

  constructor(
    private readonly read: (environment: string, signal: AbortSignal) => Promise<StoredResource[]> = exportState,
  ) {}

  /**
   * Returns the managers of a node's swarm, without logins and jump hosts.
   * @throws StepError if the state can't be read, or is not the one with this node
   */
  async of(clusterId: string, urn: string): Promise<ManagerEndpoint[]> {
    const environment = environmentOf(urn);
    try {
      const managers = (await (this.swarms ??= this.readSwarms(environment))).get(clusterId);
      if (!managers) throw new Error(`it has no swarm ${clusterId}`);
      return managers;
    } catch (error) {
      throw new StepError({
        machine: nameOf(urn),
        step: 'reading the managers from the state',
        cause: messageOf(error).trim(),
        fix: `run it in the project’s folder, where \`pulumi stack export --stack ${environment}\` has to work`,
      });
    }
  }

  private async readSwarms(environment: string): Promise<Map<string, ManagerEndpoint[]>> {
    const signal = AbortSignal.timeout(EXPORT_MS);
    for (let attempt = 1; ; attempt++) {
      try {
        return managersBySwarm(await this.read(environment, signal));
      } catch (error) {
        if (signal.aborted) throw new Error(`no answer within ${EXPORT_MS / 1000} s`, { cause: error });
        if (attempt === ATTEMPTS) throw error;
      }
    }
  }
}

/**
 * Returns the managers by swarm id: those that the Cluster declares, and the nodes that still are managers. After a failed
 * change of the managers, only the latter may answer.
 */
function managersBySwarm(resources: readonly StoredResource[]): Map<string, ManagerEndpoint[]> {
  const parts = ['swarm:index:Cluster', 'swarm:index:Node'].flatMap((type) =>
    resources.filter((one) => one.type === type),
  );
  const swarms = grouped(parts, ({ outputs }) => (typeof outputs?.clusterId === 'string' ? outputs.clusterId : ''));
  return new Map(
    [...swarms].map(([clusterId, own]) => {
      const byName = grouped(own.flatMap(managersIn), ({ name }) => name);
      return [clusterId, [...byName.values()].flatMap((same) => same.slice(0, 1))];
    }),
  );
}

function managersIn({ type, inputs = {}, outputs }: StoredResource): ManagerEndpoint[] {
  const isNode = type === 'swarm:index:Node';
  if (isNode && outputs?.role !== 'manager') return [];
  const complete = withoutConnectionLines(inputs);
  const managers = [isNode ? complete : (complete.managers ?? [])].flat() as unknown as ManagerEndpoint[];
  return managers
    .filter((manager) => !(SIGNATURE_KEY in manager))
    .map(({ name, address, connection }) => ({ name, address, connection: withoutRoute(connection) }))
    .filter((manager) => !JSON.stringify(manager).includes(SIGNATURE_KEY));
}

/** Needs neither the passphrase nor the lock, which the running command has. */
async function exportState(environment: string, signal: AbortSignal): Promise<StoredResource[]> {
  // The Pulumi that has started this process may not be in PATH.
  const parent = await readlink(`/proc/${process.ppid}/exe`).catch(() => '');
  const pulumi = path.basename(parent) === 'pulumi' ? parent : 'pulumi';
  const args = ['stack', 'export', '--non-interactive', '--stack', environment];
  const { stdout } = await promisify(execFile)(pulumi, args, { maxBuffer: Infinity, signal });
  return (JSON.parse(stdout) as { deployment?: { resources?: StoredResource[] } }).deployment?.resources ?? [];
}
