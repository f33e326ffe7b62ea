/** Plays one history: a first `up`, its steps, and in the end the repair of rule 6. */
import { type Installation } from '../installation';
import { Backups } from './backups';
import { Compose } from './compose';
import { nameOf, nodesOf } from './differences';
import { arePortsSwapped, removedDataNodes, START_EMPTY, TAKE_OVER, undeclaredManager } from './exceptions';
import { GUEST, PREVIEW, PREVIEW_STACKS, required } from './files';
import { fixIn, needsFix } from './fixes';
import { Guest } from './guest';
import { type History } from './history';
import { partOf, type Run } from './holders';
import { Preview } from './preview';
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
  const has = (kind: RegExp): boolean => history.steps.some((step) => kind.test(step));
  if (has(/^(guest|preview)-/)) now.files.allowsGuests = true;
  if (has(/^preview-/)) now.stack('shop').volume = `${PREVIEW_STACKS.owner}_data`;
  const player = new Player(now, project, world, log, (exception) => {
    outcome.exceptions.push(exception);
    log(`-- excused: ${exception}`);
  });
  try {
    if (has(/^(backup|night)/)) project.backup = { ...(await world.openRepository()), password: 'open sesame' };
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
  private readonly preview: Preview;
  private readonly compose: Compose;
  private readonly backups: Backups;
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
    const runIn =
      (name: string): Run =>
      (stacks, command, options, how) =>
        this.change(command, options, { ...how, ofGuest: { name, stacks } });
    const removePreview = (): Promise<CommandResult> =>
      this.change('guests remove', [`${project.name}/${PREVIEW}`, '--yes']);
    this.guest = new Guest(now, runIn(GUEST), note);
    this.preview = new Preview(now, runIn(PREVIEW), removePreview, note);
    this.compose = new Compose(world);
    this.backups = new Backups(now, world);
  }

  async begin(): Promise<void> {
    await this.world.switchOn(this.now.files.nodes.map(({ name }) => name));
    await this.world.push('push-0');
    if (this.now.database.layout === 'compose') await this.comeFromCompose();
    else await this.up([]);
  }

  /** Lets docker compose create the database's volume on the last node, with a row, and follows the fix of the first `up`. */
  private async comeFromCompose(): Promise<void> {
    const { name: node } = required(this.now.files.nodes.at(-1));
    await this.compose.start(
      { node, place: required(this.now.stack('shop').volume), isReadOnly: false },
      this.rules.rows.add(),
    );
    await this.observe('world');
    // import.md: lab machines get new settings for Docker, and its restart needs an agreement while a container runs.
    await this.compose.withFix(() => this.up([], { variables: { [TAKE_OVER]: ENVIRONMENT } }));
  }

  async take(step: Step): Promise<void> {
    const [kind = '', ...words] = step.split(' ');
    const { group } = required(KINDS[kind]);
    this.now.take(step);
    if (kind === 'add-node') await this.world.switchOn([`node${this.now.machines}`]);
    // Only a command reads the files.
    if (group === 'edit') return;
    const guest = kind.startsWith('preview-') ? this.preview : this.guest;
    if (group === 'guest') await guest.take(kind, words, `push-${this.pushes}`);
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
    await this.preview.repair(`push-${this.pushes}`);
    let [result, isDeployed] = [await this.status(), rules.isDeployed];
    for (let fixes = 0; needsFix(result) || !isDeployed;) {
      if (needsFix(result) && ++fixes > MAX_FIXES) throw new Violation(6, 'the printed fixes don’t help');
      const { words, startsEmpty } = needsFix(result) ? fixIn(result.text) : { words: ['up'], startsEmpty: false };
      now.agreesToTakeover ||= result.text.includes(`${TAKE_OVER}=${ENVIRONMENT} `);
      const [command = '', ...options] = words.filter((word) => word !== ENVIRONMENT);
      const how = startsEmpty ? { variables: { [START_EMPTY]: ENVIRONMENT } } : {};
      if (startsEmpty) rules.rows.giveUp(`push-${this.pushes}`);
      result = await this.compose.withFix(() =>
        command === 'up' ? this.up(options, how) : this.change(command, options, how),
      );
      isDeployed ||= command === 'up' && result.status === 0;
      if (result.status === 0) result = await this.status();
    }
    await this.guest.repair(`push-${this.pushes}`, this.compose);
    if (!this.project.backup) return;
    await this.changeWorld('night', []);
    await this.status();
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

  private async changeWorld(kind: string, [subject = '', value]: string[]): Promise<void> {
    const { world, rules } = this;
    const service = serviceWithRole(rules.view, subject);
    if (kind === 'off') await world.switchOff(subject);
    if (kind === 'on') await world.switchOn([subject]);
    if (kind === 'move-tags') await world.push(`push-${++this.pushes}`);
    if (kind.startsWith('registry')) await world.setRegistry(this.now.isRegistryAway ? 'away' : 'back');
    if (kind === 'prune') await world.prune();
    if (kind === 'prune-volumes') await this.pruneVolumes(subject);
    if (kind.startsWith('compose-')) await this.changeCompose(kind, subject, value === 'read-only');
    if (kind === 'night') await this.night();
    if (kind === 'remove-by-hand' && service) await world.removeService(service);
    if (kind === 'scale-by-hand' && service) {
      await world.scaleService(service, Number(value));
      rules.scaled.set(service.Spec.Name, Number(value));
    }
    rules.hasDrift ||= service !== undefined;
    await this.observe('world');
  }

  /** Does nothing while the node of the container, or that of the rows, is off. */
  private async changeCompose(kind: string, holder: string, isReadOnly: boolean): Promise<void> {
    const { off } = this.now;
    const { node, place } = this.holder(holder).rows;
    if (off.has(this.compose.node ?? '')) return;
    if (kind === 'compose-down') await this.compose.remove();
    else if (node && place && !off.has(node)) await this.compose.start({ node, place, isReadOnly });
  }

  private async night(): Promise<void> {
    const members = nodesOf(this.rules.view).map(nameOf);
    // The test knows the members only while the swarm has quorum.
    if (members.length === 0) return;
    const hasSucceeded = await this.world.backUp(members.filter((node) => !this.now.off.has(node)));
    this.log(`-- the backup has ${hasSucceeded ? 'succeeded' : 'failed'}`);
    await this.backups.afterBackup(hasSucceeded, [this.rules, this.guest]);
  }

  private async backUp(): Promise<void> {
    const { status } = await this.run('backup', []);
    await this.backups.afterBackup(status === 0, [this.rules, this.guest]);
    await this.observe('command');
  }

  /** @param node to restore on. Default: the one with the rows */
  private async restore(holder: Rules | Guest, node?: string): Promise<void> {
    const { place } = holder.rows;
    if (place === undefined) return;
    const result = await this.run('restore', ['--volume', place, ...(node === undefined ? [] : ['--node', node])]);
    const isRestored = this.backups.afterRestore(result, holder, node);
    const runs = (): boolean => holder.view.containers.some(({ role }) => role === 'db');
    const hasRun = runs();
    await this.observe('command');
    if (!isRestored && hasRun && !runs()) throw new Violation(3, 'a refused restore has stopped the database');
  }

  private holder(name: string): Rules | Guest {
    return name === 'guest' ? this.guest : this.rules;
  }

  private async pruneVolumes(how: string): Promise<void> {
    const { world, rules } = this;
    const replicas = serviceWithRole(rules.view, 'db')?.Spec.Mode.Replicated?.Replicas ?? 0;
    if (how) await this.changeWorld('scale-by-hand', ['db', '0']);
    const removed = await world.pruneVolumes();
    this.log(`-- pruned: ${JSON.stringify(removed)}`);
    rules.rows.afterPrune(removed);
    this.guest.afterPrune(removed);
    this.preview.afterPrune(removed);
    if (how === 'db-restarted') await this.changeWorld('scale-by-hand', ['db', String(replicas)]);
  }

  private async command(kind: string, [subject = '', detail]: string[]): Promise<void> {
    const { now, rules } = this;
    if (kind === 'up') await this.up([]);
    if (kind === 'up-refresh') await this.up(['--refresh']);
    if (kind.startsWith('pulumi-up')) await this.pulumiUp(kind.endsWith('refresh'));
    if (kind === 'replace') await this.replace(subject, detail);
    if (kind === 'up-only') await this.up(['--only', now.stack(subject).name]);
    if (kind === 'up-killed') await this.up([], { killAt: Number(subject) });
    if (kind === 'slow-upgrade') await this.slowUpgrade(subject);
    if (kind === 'rollback') rules.afterRollback(subject, await this.change(kind, [now.stack(subject).name, '--yes']));
    if (kind === 'restart')
      rules.afterOtherCommand(await this.change(kind, [serviceWithRole(rules.view, subject)?.Spec.Name ?? subject]));
    if (kind === 'backup') await this.backUp();
    if (kind === 'restore') await this.restore(this.holder(subject), detail);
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
    this.rules.afterStatus(result, this.backups.mayHaveFailed);
    return result;
  }

  /** Runs a command, and looks at what it has done. */
  private async change(command: string, options: readonly string[], how?: RunOptions): Promise<CommandResult> {
    const result = await this.run(command, options, how);
    this.compose.afterCommand(result);
    await this.endConversions(result);
    await this.observe('command');
    if (how?.ofGuest) this.rules.afterOtherCommand(result);
    else this.guest.afterOwnerCommand(result);
    return result;
  }

  private async run(command: string, options: readonly string[], how?: RunOptions): Promise<CommandResult> {
    const environment = how?.ofGuest?.name ?? ENVIRONMENT;
    const [args, begin] = [
      [...command.split(' '), ...(how?.isPlain ? ['--stack'] : []), environment, ...options],
      Date.now(),
    ];
    if (how?.ofGuest) this.project.writeGuest(environment, how.ofGuest.stacks);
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
    this.compose.see(seen, cause);
    this.preview.see(seen, cause);
    this.guest.see(seen, cause);
    this.rules.see(partOf('owner', seen), cause, [this.guest.neededNode, this.preview.neededNode]);
    for (const { view, rows } of [this.rules, this.guest, this.preview]) {
      const database = view.containers.find(({ data }) => data);
      if (database) await this.world.addRow(database, rows.add());
    }
  }
}
