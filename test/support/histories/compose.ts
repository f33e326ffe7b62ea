/**
 * Plays a container of docker compose that mounts the volume or folder of a database. Checks that no command starts a
 * service beside it (rule 4), and that the printed fix stops it for good (rule 6).
 */
import { COMPOSE_CONTAINER } from './files';
import { type CommandResult } from './project';
import { requireNone, Violation } from './violation';
import { type ComposeMount, type Observation, type World } from './world';

const FIX = new RegExp(String.raw`to stop ${COMPOSE_CONTAINER} for good, run as root on (\w+): \x60(.*?)\x60`);

export class Compose {
  private mount?: ComposeMount;
  /** True if the printed fix has stopped the container. */
  private isStopped = false;
  /** The ids of the databases in the last observation. */
  private databases: string[] = [];
  /** What the last command has printed. */
  private output = '';

  constructor(private readonly world: World) {}

  /** Replaces the container, if there is one. @param row is written to the database's file */
  async start(mount: ComposeMount, row?: string): Promise<void> {
    await this.remove();
    await this.world.startCompose(mount, row);
    [this.mount, this.isStopped] = [mount, false];
  }

  async remove(): Promise<void> {
    if (this.mount) await this.world.removeCompose(this.mount.node);
    this.mount = undefined;
  }

  /** The node of the container; undefined if there is none. */
  get node(): string | undefined {
    return this.mount?.node;
  }

  /** Takes the observation after a step. Swarm's own restarts are beyond the product, so only commands count. */
  see({ containers, composeMounts }: Observation, cause: 'command' | 'world'): void {
    if (this.isStopped && composeMounts.length > 0)
      throw new Violation(6, 'the printed fix hasn’t stopped the container of compose for good');
    const databases = containers.filter(({ data }) => data);
    const started = databases.filter(({ id }) => !this.databases.includes(id));
    this.databases = databases.map(({ id }) => id);
    if (cause === 'world') return;
    const beside = started.filter(({ node, data }) => writesTo(composeMounts, node, data?.place));
    requireNone(
      4,
      'a command has started a service beside the container of compose',
      beside.map(({ service, node }) => `${service} on ${node}`),
    );
  }

  afterCommand({ text }: CommandResult): void {
    this.output = text;
  }

  /** Runs a command. If it is refused for the container, follows the printed fix, and runs it again. */
  async withFix<Result>(run: () => Promise<Result>): Promise<Result> {
    const result = await run();
    const [, node, command] = FIX.exec(this.output) ?? [];
    if (node === undefined || command === undefined) return result;
    await this.world.runFixForCompose(node, command);
    this.isStopped = true;
    return run();
  }
}

/** True if the container of compose writes to a volume or folder of a node. */
function writesTo(mounts: readonly ComposeMount[], node?: string, place?: string): boolean {
  return mounts.some((mount) => mount.node === node && mount.place === place && !mount.isReadOnly);
}

/** True if a command has named the container of compose, and that container can write. */
export function isRefusedForCompose(text: string, { composeMounts }: Observation): boolean {
  return FIX.test(text) && composeMounts.some(({ isReadOnly }) => !isReadOnly);
}
