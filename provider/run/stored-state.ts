/**
 * Lets the provider read the whole state during a run, by starting `pulumi stack export`. Pulumi itself only shows a
 * provider one resource at a time. In this file, "stack" is Pulumi's word for an environment.
 */
import { execFile } from 'node:child_process';
import { readlink } from 'node:fs/promises';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { exportArguments, type ExportedState, resourcesIn, type StoredResource } from '../../core/state/exported';
import { environmentOf, projectOf } from '../../core/state/urn';
import { type PropertyMap } from '../../core/state/values';

/** Limit for the export, which takes about a second for 1,000 nodes in a folder. */
const EXPORT_MS = 120_000;
/**
 * Number of attempts. A read can fail while Pulumi writes a checkpoint: if the state is in a folder, the file of
 * attributes beside it isn't replaced atomically.
 */
const ATTEMPTS = 5;

/** A resource in an exported state, whose secrets are encrypted. */
export type ExportedResource = StoredResource<PropertyMap>;

/**
 * Returns the resources in an environment's state. The export doesn't need the state's lock, which the running Pulumi
 * has. It only needs the passphrase for `withSecrets`.
 */
export async function exportState(
  stack: string,
  signal: AbortSignal,
  withSecrets = false,
): Promise<ExportedResource[]> {
  // The Pulumi that has started this process may not be in PATH.
  const parent = await readlink(`/proc/${process.ppid}/exe`).catch(() => '');
  const pulumi = path.basename(parent) === 'pulumi' ? parent : 'pulumi';
  const args = [...exportArguments(stack, { withSecrets }), '--non-interactive'];
  const { stdout } = await promisify(execFile)(pulumi, args, { maxBuffer: Infinity, signal });
  return (JSON.parse(stdout) as ExportedState<PropertyMap>).deployment?.resources ?? [];
}

/** Repeats a read that fails, within a time limit. */
export async function readWithRetries(read: typeof exportState, stack: string): Promise<ExportedResource[]> {
  const signal = AbortSignal.timeout(EXPORT_MS);
  for (let attempt = 1; ; attempt++) {
    try {
      return await read(stack, signal);
    } catch (error) {
      if (signal.aborted) throw new Error(`no answer within ${EXPORT_MS / 1000} s`, { cause: error });
      if (attempt === ATTEMPTS) throw error;
    }
  }
}

/** The state of the Pulumi stack that this run is for. */
export class StoredState {
  /** On Pulumi Cloud, a stack's short name would mean the user's default organization. */
  private organization?: string;

  constructor(private readonly exportOnce = exportState) {}

  /** @param configuration of the provider */
  configure(configuration: Record<string, string>): void {
    this.organization = configuration['swarm:config:organization'];
  }

  /** @param urn of any resource of the stack */
  read(urn: string): Promise<ExportedResource[]> {
    return readWithRetries(this.exportOnce, this.fullName(environmentOf(urn), urn));
  }

  /**
   * Returns the current resources of another environment of the project. Their secrets are hidden unless this run's
   * passphrase opens them.
   * @param urn of any resource of this run
   */
  async readOther(environment: string, urn: string): Promise<StoredResource[]> {
    const name = this.fullName(environment, urn);
    const resources = await this.exportOnce(name, AbortSignal.timeout(EXPORT_MS), true).catch(() =>
      readWithRetries(this.exportOnce, name),
    );
    return resourcesIn({ deployment: { resources } });
  }

  private fullName(stack: string, urn: string): string {
    return this.organization === undefined ? stack : `${this.organization}/${projectOf(urn)}/${stack}`;
  }
}

/** False for a resource that is only still in the state because its replacement hasn't finished. */
export function isCurrent(resource: ExportedResource): boolean {
  return !resource.delete && !resource.pendingReplacement;
}
