/** Plays the steps of a guest, and checks the six rules for it. It is a second environment of the owner's project. */
import { type ApiService } from '../../../core/docker/types';
import { type Compose, isRefusedForCompose } from './compose';
import { missingAnswers, nameOf, nodesOf, serviceDifferences, takesTasks, type View } from './differences';
import { GUEST, GUEST_PORT, GUEST_STACK, isBroken, newService, newStack, type Stack } from './files';
import { changedServices, isRefusedForPreview, partOf, type Run } from './holders';
import { type CommandResult, type RunOptions } from './project';
import { Rows } from './rows';
import { type Situation } from './steps';
import { EarlyEnd, requireNone, Violation } from './violation';
import { NOTHING_SEEN, type Observation, serviceWithRole, SITE_PORT } from './world';

export class Guest {
  rows = new Rows('guest');
  view: View = { ...NOTHING_SEEN, scaled: new Map() };
  private before = this.view;
  private owner: Observation = this.view;
  /** What its files say. Undefined before its first step. */
  private stack?: Stack;
  /** What has to run. Undefined while it is away, and after a run that may have stopped halfway. */
  private deployed?: Stack;
  /** True if the swarm had its database's service, when it last had quorum. */
  private hasDatabase = false;

  /** @param note gets the name of each exception that is used */
  constructor(
    private readonly now: Situation,
    private readonly run: Run,
    private readonly note: (exception: string) => void,
  ) {}

  /** volumes.md: a node is only kept for a volume in use. */
  get neededNode(): string | undefined {
    return this.hasDatabase ? this.rows.node : undefined;
  }

  /** Takes the observation after a step, and checks rule 4. */
  see(observation: Observation, cause: 'command' | 'world'): void {
    const own = partOf('guest', observation);
    this.rows.check(own, cause);
    [this.before, this.owner] = [this.view, partOf('owner', observation)];
    this.view = { ...own, scaled: new Map(), dataNode: this.rows.node };
    if (!own.swarm) return;
    this.hasDatabase = serviceWithRole(own, 'db') !== undefined;
    if (this.rows.node === undefined || nodesOf(own).map(nameOf).includes(this.rows.node)) return;
    if (this.hasDatabase) throw new Violation(4, 'a node has left with the rows of the guest');
    this.rows = new Rows('guest');
  }

  afterPrune(removed: Record<string, string[]>): void {
    this.rows.afterPrune(removed);
    if (!this.rows.loss) return;
    if (this.hasDatabase) throw new EarlyEnd('the rows of the guest were pruned');
    this.rows = new Rows('guest');
  }

  /** The owner may move the guest's tasks to other nodes, but they stay what they are, and keep answering. */
  afterOwnerCommand({ wasKilled }: CommandResult): void {
    const { before, view } = this;
    const declared = ({ Spec }: ApiService): unknown => [Spec.TaskTemplate.ContainerSpec, Spec.Mode, Spec.EndpointSpec];
    requireNone(3, 'the owner has changed services of the guest', changedServices(before, view, declared));
    if (wasKilled || this.faults(before).length > 0 || !nodesOf(view).some(takesTasks)) return;
    requireNone(3, 'the owner has harmed the guest', this.withoutWaitingDatabase(this.faults(view)));
  }

  /** @param code the version that the tags have now */
  async take(kind: string, [word = 'good']: string[], code: string): Promise<void> {
    const { owner } = this;
    const stack = (this.stack = this.newVersion(kind === 'guest-killed' ? 'good' : word));
    if (!this.hasDatabase) this.rows.codes.add(code);
    if (kind === 'guest-up') await this.up(stack);
    // Only the command creates the environment, and repairs its state.
    if (kind === 'guest-pulumi-up') await this.up(stack, { isPlain: this.deployed !== undefined });
    if (kind === 'guest-killed') await this.up(stack, { killAt: Number(word) });
    if (kind === 'guest-claim') await this.claim(stack);
    if (kind === 'guest-down') await this.down(stack);
    requireNone(3, 'the guest has changed services of the owner', changedServices(owner, this.owner));
  }

  /** Rule 6: once the owner is healthy, one `up` brings the guest back, with its rows. */
  async repair(code: string, compose: Compose): Promise<void> {
    if (!this.stack) return;
    await compose.withFix(() => this.take('guest-up', [], code));
    if (this.deployed !== this.stack) throw new Violation(6, 'the guest can’t release to a healthy swarm');
  }

  /** Checks rules 1, 2, 3 and 5. */
  private async up(stack: Stack, how: RunOptions = {}): Promise<void> {
    const result = await this.run([stack], 'up', ['--yes', ...(how.isPlain ? ['--skip-preview'] : [])], how);
    if (result.wasKilled) this.deployed = undefined;
    else if (result.status !== 0) this.afterFailure(stack, result.text);
    else {
      this.deployed = stack;
      const found = [...this.faults(this.view), ...(isBroken(stack) ? ['it is broken'] : [])];
      const unexcused = how.isPlain ? this.withoutWaitingDatabase(found) : found;
      requireNone(1, 'the guest’s up has succeeded, but the swarm differs from its files', unexcused);
      const isHealthy = (await this.run([stack], 'status', [])).status === 0;
      if (isHealthy !== (found.length === 0))
        throw new Violation(2, `the guest’s status is wrongly ${isHealthy ? 'healthy' : 'unhealthy'}`, found);
    }
  }

  private afterFailure(stack: Stack, text: string): void {
    const reason = isBroken(stack) ? 'the release is broken' : this.obstacle(text);
    if (reason === undefined) throw new Violation(5, 'a valid release of the guest has failed');
    this.note(reason);
    const hadFaults = this.faults(this.before).length > 0;
    if (!hadFaults) requireNone(3, 'a failed up of the guest has ended what ran', this.faults(this.view));
    // The release may have been made, and only the check at its end has failed.
    else this.deployed = undefined;
  }

  /** Adds a stack that the owner runs to a new version of its own. */
  private async claim(stack: Stack): Promise<void> {
    const name = serviceWithRole(this.owner, 'migrate')?.Spec.Name.replace(/_.*/, '') ?? this.now.stack('shop').name;
    const claimed = { ...newStack('claimed', [newService('worker')]), name };
    const { status, text } = await this.run([stack, claimed], 'up', ['--yes']);
    if (status === 0 || !(text.includes(`the stack ${name} belongs to `) || this.obstacle(text)))
      throw new Violation(6, 'the guest isn’t told that the owner holds a stack');
    requireNone(3, 'a refused guest has changed its services', changedServices(this.before, this.view));
  }

  private async down(stack: Stack): Promise<void> {
    const { status } = await this.run([stack], 'down', ['--yes']);
    const left = this.view.swarm?.services.map(({ Spec }) => Spec.Name) ?? [];
    this.deployed = undefined;
    if (status === 0) requireNone(1, 'the guest’s down has left services', left);
    else if (this.before.swarm) throw new Violation(5, 'the guest’s down has failed');
  }

  /** Rule 5: returns the reason for which a valid release may fail. */
  private obstacle(text: string): string | undefined {
    if (!this.before.swarm) return 'the swarm has no quorum';
    if (!nodesOf(this.before).some(takesTasks)) return 'no node takes tasks';
    if (this.now.isRegistryAway) return 'images can’t be pulled';
    if (isRefusedForCompose(text, this.before))
      return 'volumes.md: no service starts where somebody else’s container writes';
    if (isRefusedForPreview(text, this.now))
      return 'applications.md: nobody else gets the stack or the volume of a preview';
    return this.isDataNodeOff
      ? 'recovery.md: up ends with an error while a pinned service waits for a dead node'
      : undefined;
  }

  private get isDataNodeOff(): boolean {
    return this.now.off.has(this.rows.node ?? '');
  }

  private withoutWaitingDatabase(faults: string[]): string[] {
    return faults.filter((fault) => !(this.isDataNodeOff && fault.startsWith(`${GUEST_STACK}_db has 0 of`)));
  }

  /** It has a published port, and no site. */
  private faults(view: View): string[] {
    if (!this.deployed) return [];
    const unanswered = missingAnswers(this.deployed, view).filter((line) => !line.endsWith(`:${SITE_PORT}`));
    return [...serviceDifferences(this.deployed, view), ...unanswered];
  }

  private newVersion(source: string): Stack {
    const web = newService('web', { replicas: 2, port: { number: GUEST_PORT, audience: 'anybody' } });
    return {
      ...newStack(GUEST, [web, newService('db'), newService('migrate')]),
      name: GUEST_STACK,
      source: this.now.fresh(source),
      volume: `${GUEST_STACK}_data`,
      database: { layout: this.now.database.layout },
    };
  }
}
