/** Reads volumes, containers, folders and images from the nodes, each at most once. */
import { type ApiNode } from '../../core/docker/types';
import { isConnectionFailure } from '../../core/errors';
import { factsOf, type ImageFacts } from '../../core/swarm/data/image-volumes';
import { type Disk, type PathState, pathsToInspect, type Place } from '../../core/swarm/data/places';
import { unnamedOn } from '../../core/swarm/data/unnamed';
import { isReady, nameOf } from '../../core/swarm/nodes';
import { type ConnectedMachine } from '../access/access';
import type { Investigation } from '../access/on-node';
import { ignoreNotFound } from '../access/services';
import { inspectPaths } from './files';

export type DataAccess = Pick<Investigation, 'environment' | 'agreements' | 'onManager' | 'machineOf'>;

/**
 * Collects its answers in `disks`, by node id, and in `images`, by image name. A node that is down, or doesn't answer,
 * has no entry in `disks`, and the rules in core/swarm/data/ treat its data as unknown.
 */
export class NodeReader {
  readonly disks = new Map<string, Disk & { paths: Map<string, PathState> }>();
  readonly images = new Map<string, ImageFacts>();
  /** The node from which each image was read. */
  readonly imageNodes = new Map<string, ApiNode>();
  private readonly listings = new Map<string, Promise<void>>();
  private readonly unreachable = new Set<string>();

  constructor(
    private readonly machineOf: DataAccess['machineOf'],
    readonly signal: AbortSignal,
  ) {}

  /** Connects for work that must not be skipped, unlike {@link ask}. @throws Error if the node can't be reached */
  async connect(node: ApiNode): Promise<ConnectedMachine> {
    const machine = await this.machineOf(node);
    if (!machine) throw new Error(`${nameOf(node)} is not in the environment, so there is no login for it`);
    return machine;
  }

  /** Reads an image from the first of these nodes that has it. @returns the nodes that are known to lack it */
  async readImage(image: string, nodes: readonly ApiNode[]): Promise<ApiNode[]> {
    const lacking: ApiNode[] = [];
    for (const node of nodes) {
      if (this.images.has(image)) break;
      await this.ask(node, async ({ api }) => {
        const found = await api.image(image, { signal: this.signal }).catch(ignoreNotFound);
        if (!found) {
          lacking.push(node);
          return;
        }
        this.images.set(image, factsOf(found));
        this.imageNodes.set(image, node);
      });
    }
    return lacking;
  }

  /**
   * Lists the volumes and containers of these nodes, and looks for files in the places.
   * @param services names of the services whose unnamed volumes are inspected too
   */
  async readDisks(
    nodes: readonly ApiNode[],
    places: readonly Place[],
    services: readonly string[] = [],
  ): Promise<void> {
    await Promise.all(
      [...new Set(nodes)].map(async (node) => {
        await this.list(node);
        const disk = this.disks.get(node.ID);
        if (!disk) return;
        const unnamed = unnamedOn(disk).filter(({ service }) => services.includes(service));
        const wanted = [
          ...places.flatMap((place) => pathsToInspect(place, disk)).map((path) => [path, ''] as const),
          ...unnamed.map(({ folder, startFile }) => [folder, startFile] as const),
        ].filter(([path]) => !disk.paths.has(path));
        await this.ask(node, async ({ ssh }) => {
          for (const [path, state] of await inspectPaths(ssh, new Map(wanted), this.signal))
            disk.paths.set(path, state);
        });
      }),
    );
  }

  /** Lets the next read see what has changed on the disks. Images never change. */
  forgetDisks(): void {
    this.disks.clear();
    this.listings.clear();
  }

  private list(node: ApiNode): Promise<void> {
    const { signal } = this;
    const listing =
      this.listings.get(node.ID) ??
      this.ask(node, async ({ api }) => {
        const [volumes, containers] = await Promise.all([api.volumes({ signal }), api.allContainers({}, { signal })]);
        this.disks.set(node.ID, { volumes, containers, paths: new Map() });
      });
    this.listings.set(node.ID, listing);
    return listing;
  }

  /**
   * Runs `read` on a node, unless the node is down, and swallows its errors. If the connection fails, the node's disk
   * is forgotten, and the node isn't asked again. After any other error, as without root's rights, only this answer is
   * missing.
   */
  async ask(node: ApiNode, read: (machine: ConnectedMachine) => Promise<void>): Promise<void> {
    if (!isReady(node) || this.unreachable.has(node.ID)) return;
    try {
      await read(await this.connect(node));
    } catch (error) {
      this.signal.throwIfAborted();
      if (!isConnectionFailure(error)) return;
      this.unreachable.add(node.ID);
      this.disks.delete(node.ID);
    }
  }
}
