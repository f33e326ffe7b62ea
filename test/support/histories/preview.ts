/**
 * Plays the steps of a preview: a temporary guest with a database, whose volume may have the name of the owner's or the
 * guest's. It may touch no rows but its own, and has to take its volume with it.
 */
import { nameOf, nodesOf, takesTasks } from './differences';
import { newService, newStack, PREVIEW, PREVIEW_SERVICE, PREVIEW_STACKS, type Stack } from './files';
import { changedServices, partOf, type Run } from './holders';
import { Rows } from './rows';
import { type Situation } from './steps';
import { EarlyEnd, requireNone, Violation } from './violation';
import { NOTHING_SEEN, type Observation, serviceWithRole } from './world';

export class Preview {
  rows = new Rows('preview');
  /** Its own part of the last observation. */
  view = NOTHING_SEEN;
  /** All of the last observation. */
  private seen = NOTHING_SEEN;
  /** What its files say. Undefined before its first step. */
  private stack?: Stack;
  /** The volumes of each node, when that node last ran. */
  private readonly volumes = new Map<string, string[]>();
  /** The volumes that it has created, and that still exist, as `<volume> on <node>`. */
  private created: string[] = [];
  /** True from its `up` until a removal that has reached all nodes. */
  private isListed = false;
  /** True if the swarm had its service, when it last had quorum. */
  private hasDatabase = false;
  private isCommandRunning = false;

  /**
   * @param run for its own environment
   * @param removeAsOwner runs `guests remove`
   * @param note gets the name of each exception that is used
   */
  constructor(
    private readonly now: Situation,
    private readonly run: Run,
    private readonly removeAsOwner: () => ReturnType<Run>,
    private readonly note: (exception: string) => void,
  ) {}

  /** volumes.md: a node is only kept for a volume in use. */
  get neededNode(): string | undefined {
    return this.hasDatabase ? this.rows.node : undefined;
  }

  /** Takes the observation after a step, and checks rule 4. */
  see(observation: Observation, cause: 'command' | 'world'): void {
    const earlier = this.copies;
    [this.seen, this.view] = [observation, partOf('preview', observation)];
    for (const [node, names] of Object.entries(observation.volumes)) this.volumes.set(node, names);
    if (observation.swarm) this.hasDatabase = serviceWithRole(this.view, 'db') !== undefined;
    const { copies } = this;
    if (this.isCommandRunning) {
      const deleted = earlier.filter((copy) => !copies.includes(copy) && !this.created.includes(copy));
      requireNone(4, 'the preview has deleted a volume that it hasn’t created', deleted);
    }
    if (this.isCommandRunning || this.hasDatabase)
      this.created.push(...copies.filter((copy) => !earlier.includes(copy) && this.isOfItsName(copy)));
    this.created = this.created.filter((copy) => copies.includes(copy));
    const used = this.view.containers.map(({ node, data }) => `${data?.place} on ${node}`);
    const taken = used.filter((copy) => !this.created.includes(copy));
    requireNone(4, 'the preview runs on a volume that it hasn’t created', taken);
    this.rows.check(this.view, cause);
  }

  afterPrune(removed: Record<string, string[]>): void {
    this.rows.afterPrune(removed);
    if (this.rows.loss) throw new EarlyEnd('the rows of the preview were pruned');
  }

  /** @param code the version that the tags have now */
  async take(kind: string, [whose = '', moment]: string[], code: string): Promise<void> {
    const before = this.seen;
    if (!this.hasDatabase) this.rows.codes.add(code);
    this.isCommandRunning = true;
    if (kind === 'preview-up') await this.up(whose, moment === undefined ? undefined : Number(moment));
    else await this.remove(kind === 'preview-down' ? 'down' : 'guests remove');
    this.isCommandRunning = false;
    for (const holder of ['owner', 'guest'] as const) {
      const changed = changedServices(partOf(holder, before), partOf(holder, this.seen));
      requireNone(3, `the preview has changed services of the ${holder}`, changed);
    }
  }

  /** Removes it while all machines run, so that it holds nothing that the owner or the guest needs. */
  async repair(code: string): Promise<void> {
    if (this.isListed) await this.take('preview-remove', [], code);
  }

  /** Checks rules 1 and 5. @param whose a key of {@link PREVIEW_STACKS} */
  private async up(whose: string, killAt: number | undefined): Promise<void> {
    const name = PREVIEW_STACKS[whose as keyof typeof PREVIEW_STACKS];
    const database = newService('db', { name: PREVIEW_SERVICE, variable: this.now.fresh('value') });
    this.stack = { ...newStack(PREVIEW, [database]), name, volume: undefined, database: { layout: 'plain' } };
    const obstacle = this.obstacle(name);
    this.isListed = true;
    const { status, wasKilled } = await this.run([this.stack], 'up', ['--yes'], { killAt });
    if (wasKilled) return;
    if (status !== 0) {
      if (obstacle === undefined) throw new Violation(5, 'a valid release of the preview has failed');
      this.note(obstacle);
      return;
    }
    const isRunning = this.view.containers.some(({ variable }) => variable === database.variable);
    if (!isRunning && obstacle === undefined)
      throw new Violation(1, 'the preview’s up has succeeded, but it doesn’t run');
  }

  /** applications.md: if a node is down, the guest stays listed until the owner removes it. */
  private async remove(command: 'down' | 'guests remove'): Promise<void> {
    const hadQuorum = this.seen.swarm !== undefined;
    const stacks = this.stack ? [this.stack] : [];
    const { status, text } = await (command === 'down' ? this.run(stacks, 'down', ['--yes']) : this.removeAsOwner());
    if (!hadQuorum) throw new EarlyEnd('the preview couldn’t be removed without quorum');
    const isUnknown = command === 'guests remove' && text.includes(' has no guest ');
    if (status !== 0 && !isUnknown && this.now.off.size === 0)
      throw new Violation(5, `the preview’s ${command} has failed`);
    const reached = nodesOf(this.seen)
      .map(nameOf)
      .filter((node) => !this.now.off.has(node));
    requireNone(1, `the preview’s ${command} has left its service or its volume`, [
      ...(this.view.swarm?.services.map(({ Spec }) => Spec.Name) ?? []),
      ...this.created.filter((copy) => reached.some((node) => copy.endsWith(` on ${node}`))),
    ]);
    this.isListed = this.now.off.size > 0;
    this.rows = new Rows('preview');
  }

  /** Rule 5: returns the reason for which its release may fail. */
  private obstacle(stack: string): string | undefined {
    const { seen, now } = this;
    if (!seen.swarm) return 'the swarm has no quorum';
    const usable = nodesOf(seen).filter(takesTasks).map(nameOf);
    if (usable.length === 0) return 'no node takes tasks';
    if (now.isRegistryAway) return 'images can’t be pulled';
    if (this.rows.node !== undefined && !usable.includes(this.rows.node)) return 'a pinned service waits for its node';
    if (stack === PREVIEW_STACKS.guest && now.hasGuest) return 'applications.md: each stack has one holder';
    const mounts = [partOf('owner', seen), partOf('guest', seen)]
      .flatMap(({ swarm }) => swarm?.services ?? [])
      .flatMap(({ Spec }) => Spec.TaskTemplate.ContainerSpec?.Mounts ?? []);
    const isMounted = mounts.some(({ Source }) => Source === `${stack}_data`);
    const exists = this.copies.some((copy) => this.isOfItsName(copy) && !this.created.includes(copy));
    return isMounted || exists ? 'applications.md: a preview only gets volumes that it creates' : undefined;
  }

  /** The named volumes of all nodes, as `<volume> on <node>`. Unnamed ones come and go with tasks. */
  private get copies(): string[] {
    return [...this.volumes].flatMap(([node, names]) =>
      names.filter((name) => !/^[\da-f]{64}$/.test(name)).map((name) => `${name} on ${node}`),
    );
  }

  private isOfItsName(copy: string): boolean {
    return copy.startsWith(`${this.stack?.name}_data on `);
  }
}
