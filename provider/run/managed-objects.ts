/**
 * Several resources can stand for one object, such as a stack or a node: after a rename or a new parent, Pulumi creates a
 * resource that takes the object over, and deletes the old resource later. Only the last of them to be deleted removes it.
 *
 * A mark on the object couldn't decide that. If a move fails halfway and is taken back, Pulumi deletes the resource that has
 * marked the object last, and lets the unchanged one write nothing.
 */
import { grouped } from '../../core/records';
import { withoutConnectionLines } from '../../core/state/connection-encoding';
import { type PropertyMap } from '../../core/state/values';
import { type AnyResource } from '../protocol/resource';
import { SharedSet } from '../protocol/shared-set';
import { type ExportedResource, isCurrent, type StoredState } from './stored-state';

type ResourceType = Pick<AnyResource, 'token' | 'objectOf'>;

/** `taken back`: the program has returned to an older resource, whose state lacks what the deleted one has changed. */
type Fate = 'removed' | 'kept' | 'taken back';

/**
 * Knows which objects the resources of the program and of the state stand for, across the provider processes of a run.
 * Each resource of the program passes `noteCheck` and then `declare`; each deleted one passes `release`.
 */
export class ManagedObjects {
  /** The objects that the program has. */
  readonly declared = new SharedSet('objects');
  /** URNs of the resources that this run has checked or deleted. What the state says of them is outdated. */
  readonly handled = new SharedSet('resources');
  /** The resources that the program has, as far as this process has seen them, each with its object. */
  private readonly objectsByUrn = new Map<string, string>();
  private stored?: Promise<ExportedResource[]>;
  private storedUrns?: Set<string>;
  /** The resources of the state by type, and then by their object. */
  private readonly storedByObject = new Map<string, Map<string, ExportedResource[]>>();

  constructor(private readonly state: Pick<StoredState, 'read'>) {}

  /** Pulumi checks a resource again before it replaces it, so the resource gives up its object here. */
  noteCheck(urn: string): void {
    this.handled.add(urn);
    const object = this.objectsByUrn.get(urn);
    if (object !== undefined) this.declared.delete(object);
    this.objectsByUrn.delete(urn);
  }

  /** Ignores an unchecked resource: Pulumi also compares resources that have left the program, if it replaces a dependency. */
  declare(urn: string, object: string | undefined): void {
    const wasCheckedByThisProcess = this.handled.own.has(urn);
    if (object === undefined || !wasCheckedByThisProcess) return;
    this.objectsByUrn.set(urn, object);
    this.declared.add(object);
  }

  /** Records the deletion of a resource. @returns what becomes of its object */
  async release(type: ResourceType, urn: string, object: string): Promise<Fate> {
    // With `--target`, only the state knows the other resources. A state that can't be exported must not block a destroy.
    const stored = await (this.stored ??= this.state.read(urn).catch(() => []));
    const sharing = this.byObject(type, stored).get(object) ?? [];
    // Pulumi only deletes a resource that the program still has in order to replace it.
    const isReplaced = this.objectsByUrn.has(urn);
    this.handled.add(this.storedUrnOf(urn, stored, sharing));
    // The program still has the object. If the newest of its resources is deleted, and not for a replacement under the
    // same URN, the program has returned to an older resource.
    if (this.declared.has(object)) return !isReplaced && isNewest(urn, sharing) ? 'taken back' : 'kept';
    // The object goes with the last of its resources, and also if the state shows none, as when it can't be read.
    return sharing.every((one) => this.handled.has(one.urn)) ? 'removed' : 'kept';
  }

  /**
   * If a parent moves with an alias, Pulumi gives its children new URNs in the state, but deletes them under their old ones.
   * Only the number of an object's remaining resources counts, so any of them can stand for such a child.
   */
  private storedUrnOf(urn: string, stored: ExportedResource[], sharing: ExportedResource[]): string {
    this.storedUrns ??= new Set(stored.map((one) => one.urn));
    if (this.storedUrns.has(urn)) return urn;
    return sharing.find((one) => !this.handled.has(one.urn))?.urn ?? urn;
  }

  private byObject(type: ResourceType, stored: ExportedResource[]): Map<string, ExportedResource[]> {
    const known = this.storedByObject.get(type.token);
    if (known) return known;
    const resources = stored.filter((one) => one.type === type.token && isCurrent(one));
    const byObject = grouped(
      resources,
      ({ inputs = {}, outputs }) => objectOf(type, withoutConnectionLines(inputs), outputs) ?? 'unknown',
    );
    this.storedByObject.set(type.token, byObject);
    return byObject;
  }
}

/** True if there are several resources, and this one was created last. */
function isNewest(urn: string, resources: readonly ExportedResource[]): boolean {
  const timeOf = (resource?: ExportedResource): number => Date.parse(resource?.created ?? '');
  const own = resources.find((one) => one.urn === urn);
  return resources.length > 1 && resources.every((other) => other === own || timeOf(other) < timeOf(own));
}

/** Returns the object of a resource; undefined while it is unknown. */
export function objectOf(type: ResourceType, inputs: PropertyMap, outputs: PropertyMap = {}): string | undefined {
  const parts = type.objectOf?.(inputs, outputs);
  if (!parts?.every((part) => typeof part === 'string' || typeof part === 'number')) return undefined;
  return JSON.stringify([type.token, ...parts]);
}

/** Returns the object of a Cluster. */
export function swarmObject(clusterId: string): string {
  return JSON.stringify(['swarm:index:Cluster', clusterId]);
}
