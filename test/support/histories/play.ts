/** Plays one history: a first `up`, its steps, and in the end the repair of rule 6. */
import { type Installation } from '../installation';
import { nameOf, nodesOf } from './differences';
import {
  arePortsSwapped,
  FIX_TO_START_EMPTY,
  removedDataNodes,
  START_EMPTY,
  TAKE_OVER,
  undeclaredManager,
} from './exceptions';
import { GUEST, required } from './files';
import { Guest, partOf } from './guest';
import { type History } from './history';
import { type CommandResult, ENVIRONMENT, Project, type RunOptions } from './project';
import { Rules } from './rules';
import { KINDS, Situation, type Step } from './steps';
import { EarlyEnd, Violation } from './violation';
import { type Container, serviceWithRole, type World } from './world';

/** One fix may uncover the next problem, but a user shouldn't need more commands than this. */
const MAX_FIXES = 2;

export interface Outcome {
  /** Number of the history's steps that were begun. */
  steps: number;
  violation?: Violation;
  /** The exceptions that were used, once for each run. */
  exceptions: string[];
}

/** @param log gets each step, and all that the commands print */
export async function play(
  history: History,
  installation: Installation,
  world: World,
  log: (text: string) => void,
): Promise<Outcome> {
  const outcome: Outcome = { steps: 0, exceptions: [] };
  const project = new Project(installation, world);
  const now = new Situation(history);
  if (history.steps.some((step) => step.startsWith('guest-'))) now.files.allowsGuests = true;
  const player = new Player(now, project, world, log, (exception) => {
    outcome.exceptions.push(exception);
    log(`-- excused: ${exception}`);
  });
  try {
    await player.begin();
    for (const step of history.steps) {
      log(`== ${++outcome.steps}. ${step}`);
      await player.take(step);
    }
    log('== repair');
    await player.repair();
  } catch (error) {
    if (!(error instanceof Violation || error instanceof EarlyEnd)) throw error;
    log(`== ${error.message}`);
    if (error instanceof Violation) outcome.violation = error;
  } finally {
    project.remove();
    await world.end();
  }
  return outcome;
}

class Player {
  private readonly rules: Rules;
  private readonly guest: Guest;
  private pushes = 0;
  /** How the last `up` has ended, if the next one has to refresh. The command knows that by itself. */
  private interruption?: 'killed' | 'outage';
  /** The database before a slow upgrade, while that runs. */
  private converting?: Container;

  constructor(
    private readonly now: Situation,
    private readonly project: Project,
    private readonly world: World,
    private readonly log: (text: string) => void,
    note: (exception: string) => void,
  ) {
    this.rules = new Rules(now, note);
    this.guest = new Guest(
      now,
      (ofGuest, command, options, how) => this.change(command, options, { ...how, ofGuest }),
      note,
    );
  }

  async begin(): Promise<void> {
    await this.world.switchOn(this.now.files.nodes.map(({ name }) => name));
    await this.world.push('push-0');
    await this.up([]);
  }

  async take(step: Step): Promise<void> {
    const [kind = '', ...words] = step.split(' ');
    const { group } = required(KINDS[kind]);
    this.now.take(step);
    if (kind === 'add-node') await this.world.switchOn([`node${this.now.machines}`]);
    // Only a command reads the files.
    if (group === 'edit') return;
    if (group === 'guest') await this.guest.take(kind, words, `push-${this.pushes}`);
    else await (group === 'world' ? this.changeWorld(kind, words) : this.command(kind, words));
    await this.status();
  }

  /** Ends all faults of the world and the files, and follows the fixes that the product prints. */
  async repair(): Promise<void> {
    const { now, world, rules } = this;
    now.take('correct');
    if (arePortsSwapped(now.files, rules.view)) now.take('move-port web');
    if (now.take('registry-back')) await world.setRegistry('back');
    if (rules.isMoving) this.keepOneManager();
    for (const name of removedDataNodes(now.files, rules.view))
      now.files.nodes.push({ name, role: 'worker', availability: 'active' });
    const known = [...now.files.nodes.map(({ name }) => name), ...nodesOf(rules.view).map(nameOf)];
    await world.switchOn([...now.off].filter((name) => !rules.view.swarm || known.includes(name)));
    now.off.clear();
    await this.observe('world');
    let [result, isDeployed] = [await this.status(), rules.isDeployed];
    for (let fixes = 0; result.status !== 0 || !isDeployed;) {
      if (result.status !== 0 && ++fixes > MAX_FIXES) throw new Violation(6, 'the printed fixes don’t help');
      const { words, startsEmpty } = result.status === 0 ? { words: ['up'], startsEmpty: false } : fixIn(result.text);
      now.agreesToTakeover ||= result.text.includes(`${TAKE_OVER}=${ENVIRONMENT} `);
      const [command = '', ...options] = words.filter((word) => word !== ENVIRONMENT);
      const how = startsEmpty ? { variables: { [START_EMPTY]: ENVIRONMENT } } : {};
      if (startsEmpty) rules.rows.giveUp(`push-${this.pushes}`);
      result = await (command === 'up' ? this.up(options, how) : this.change(command, options, how));
      isDeployed ||= command === 'up' && result.status === 0;
      if (result.status === 0) result = await this.status();
    }
    await this.guest.repair(`push-${this.pushes}`);
  }

  /** Follows the refusal of a takeover whose files have none of the swarm's managers. Their number stays odd. */
  private keepOneManager(): void {
    const { files } = this.now;
    const name = undeclaredManager(files, this.rules.view);
    if (name === undefined) return;
    required(files.nodes.find(({ role }) => role === 'manager')).role = 'worker';
    files.nodes = [
      ...files.nodes.filter((node) => node.name !== name),
      { name, role: 'manager', availability: 'active' },
    ];
  }

  private async changeWorld(kind: string, [subject = '', count]: string[]): Promise<void> {
    const { world, rules } = this;
    const service = serviceWithRole(rules.view, subject);
    if (kind === 'off') await world.switchOff(subject);
    if (kind === 'on') await world.switchOn([subject]);
    if (kind === 'move-tags') await world.push(`push-${++this.pushes}`);
    if (kind.startsWith('registry')) await world.setRegistry(this.now.isRegistryAway ? 'away' : 'back');
    if (kind === 'prune') await world.prune();
    if (kind === 'prune-volumes') await this.pruneVolumes(subject);
    if (kind === 'remove-by-hand' && service) await world.removeService(service);
    if (kind === 'scale-by-hand' && service) {
      await world.scaleService(service, Number(count));
      rules.scaled.set(service.Spec.Name, Number(count));
    }
    rules.hasDrift ||= service !== undefined;
    await this.observe('world');
  }

  private async pruneVolumes(how: string): Promise<void> {
    const { world, rules } = this;
    const replicas = serviceWithRole(rules.view, 'db')?.Spec.Mode.Replicated?.Replicas ?? 0;
    if (how) await this.changeWorld('scale-by-hand', ['db', '0']);
    const removed = await world.pruneVolumes();
    this.log(`-- pruned: ${JSON.stringify(removed)}`);
    rules.rows.afterPrune(removed);
    this.guest.afterPrune(removed);
    if (how === 'db-restarted') await this.changeWorld('scale-by-hand', ['db', String(replicas)]);
  }

  private async command(kind: string, [subject = '', owner]: string[]): Promise<void> {
    const { now, rules } = this;
    if (kind === 'up') await this.up([]);
    if (kind === 'up-refresh') await this.up(['--refresh']);
    if (kind.startsWith('pulumi-up')) await this.pulumiUp(kind.endsWith('refresh'));
    if (kind === 'replace') await this.replace(subject, owner);
    if (kind === 'up-only') await this.up(['--only', now.stack(subject).name]);
    if (kind === 'up-killed') await this.up([], { killAt: Number(subject) });
    if (kind === 'slow-upgrade') await this.slowUpgrade(subject);
    if (kind === 'rollback') rules.afterRollback(subject, await this.change(kind, [now.stack(subject).name, '--yes']));
    if (kind === 'restart')
      rules.afterOtherCommand(await this.change(kind, [serviceWithRole(rules.view, subject)?.Spec.Name ?? subject]));
    if (kind === 'drift') rules.afterDrift(await this.change(kind, []));
  }

  /** Is an ordinary `pulumi up` if the state has no such resource yet. @param owner a node, or the id of a stack */
  private async replace(type: string, owner?: string): Promise<void> {
    const stack = this.now.files.stacks.find(({ id }) => id === owner);
    const urns = await this.project.urnsOf(type, stack?.name ?? owner);
    await this.pulumiUp(
      false,
      urns.flatMap((urn) => ['--replace', urn]),
    );
  }

  /** @param kind of the step that deploys */
  private async slowUpgrade(kind: string): Promise<void> {
    await this.world.push(`push-${++this.pushes}`);
    this.converting = this.rules.view.containers.find(({ data }) => data);
    if (this.converting) await this.world.slowDownConversions(this.converting);
    await this.command(kind, []);
  }

  /** Lets a slow conversion end with the run that has begun it, so that the rules hold for what is left. */
  private async endConversions({ status }: CommandResult): Promise<void> {
    const database = this.converting;
    this.converting = undefined;
    if (database && (await this.world.endConversions(database)) && status === 0)
      throw new Violation(1, 'up has succeeded while the database was converting its data');
  }

  /** Does what guarantees.md, "Plain Pulumi and the command", leaves to the user. */
  private async pulumiUp(isRefresh: boolean, options: readonly string[] = []): Promise<void> {
    const how = { isPlain: true };
    if (this.interruption === 'killed') await this.run('cancel', ['--yes'], how);
    await this.up(['--skip-preview', ...(isRefresh || this.interruption ? ['--refresh'] : []), ...options], how);
  }

  private async up(options: readonly string[], how?: RunOptions): Promise<CommandResult> {
    const isOnly = options.includes('--only');
    const stacks = this.now.files.stacks.filter(({ name }) => !isOnly || options.includes(name));
    this.rules.beforeUp(stacks, `push-${this.pushes}`);
    const takesOver = this.now.agreesToTakeover && this.rules.isMoving;
    const variables = { ...how?.variables, ...(takesOver && { [TAKE_OVER]: ENVIRONMENT }) };
    const replaced = options.filter((word) => word.startsWith('urn:')).map((urn) => urn.replace(/.*:index:/, ''));
    const result = await this.change('up', [...options, '--yes'], { ...how, variables });
    this.rules.afterUp(
      { stacks, isOnly, isRefresh: options.includes('--refresh'), isPlain: how?.isPlain ?? false, replaced },
      result,
    );
    if (result.wasKilled) this.interruption = 'killed';
    else if (result.status !== 0 && this.now.off.size > 0) this.interruption ??= 'outage';
    else if (result.status === 0 && !isOnly) this.interruption = undefined;
    return result;
  }

  private async status(): Promise<CommandResult> {
    const result = await this.run('status', []);
    this.rules.afterStatus(result);
    return result;
  }

  /** Runs a command, and looks at what it has done. */
  private async change(command: string, options: readonly string[], how?: RunOptions): Promise<CommandResult> {
    const result = await this.run(command, options, how);
    await this.endConversions(result);
    await this.observe('command');
    if (how?.ofGuest) this.rules.afterOtherCommand(result);
    else this.guest.afterOwnerCommand(result);
    return result;
  }

  private async run(command: string, options: readonly string[], how?: RunOptions): Promise<CommandResult> {
    const environment = how?.ofGuest ? GUEST : ENVIRONMENT;
    const [args, begin] = [[command, ...(how?.isPlain ? ['--stack'] : []), environment, ...options], Date.now()];
    if (how?.ofGuest) this.project.writeGuest(how.ofGuest);
    else this.project.write(this.now.files);
    const result = await this.project.run(args, how);
    const end = result.wasKilled ? 'killed' : `exit status ${result.status}`;
    const variables = Object.entries(how?.variables ?? {}).map((entry) => entry.join('='));
    this.log(
      `$ ${[...variables, ...(how?.isPlain ? ['pulumi'] : []), ...args].join(' ')}: ${end} after ${Math.round((Date.now() - begin) / 1000)} s\n${result.text}`,
    );
    return result;
  }

  /** Also gives each database a new row, if it runs. */
  private async observe(cause: 'command' | 'world'): Promise<void> {
    const seen = await this.world.observe();
    this.log(
      `-- running: ${seen.containers
        .map(({ service, code, node }) => `${service} ${code} on ${node}`)
        .sort()
        .join(', ')}`,
    );
    this.guest.see(seen, cause);
    this.rules.see(partOf('owner', seen), cause, this.guest.neededNode);
    for (const { view, rows } of [this.rules, this.guest]) {
      const database = view.containers.find(({ data }) => data);
      if (database) await this.world.addRow(database, rows.add());
    }
  }
}

const COMMAND = String.raw`npx pulumi-swarm (up \w+(?: --refresh)?|restart \w+ [\w-]+)`;

/** Returns the command that a text gives for an empty start, as histories have no backups; or for a takeover; or else its first fix. */
function fixIn(text: string): { words: string[]; startsEmpty: boolean } {
  const [, empty] = new RegExp(`${FIX_TO_START_EMPTY}${ENVIRONMENT}\\S* ${COMMAND}`).exec(text) ?? [];
  const [, first] = new RegExp(`fix: .*?${COMMAND}`).exec(text) ?? [];
  const [, takeover] = new RegExp(`${TAKE_OVER}=${ENVIRONMENT} ${COMMAND}`).exec(text) ?? [];
  const command = empty ?? takeover ?? (text.includes('fix: run `up` with --refresh') ? 'up --refresh' : first);
  if (command === undefined) throw new Violation(6, 'no command is printed as the fix');
  return { words: command.split(' '), startsEmpty: empty !== undefined };
}
