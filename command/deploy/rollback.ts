/** The subcommand `rollback`: lists the last releases of a stack, and returns to one of them. */
import { type Command, InvalidArgumentError } from 'commander';
import { commandLine } from '../../core/command-line';
import { Failure, usageError } from '../../core/errors';
import { rollbackWork } from '../../core/swarm/lock';
import { isReady, isStaleJoin, nameOf } from '../../core/swarm/nodes';
import { currentRelease, type History, type Release } from '../../core/swarm/releases/history';
import { planRollback, releaseBefore, type RollbackPlan } from '../../core/swarm/releases/rollback';
import { align } from '../../core/text/columns';
import { type HealthScope } from '../../operations/health/settle';
import { readHistory } from '../../operations/release/history';
import { limitDowngrades, readRunningStack } from '../../operations/release/rollback';
import { withHeading } from '../../operations/release/rollout';
import { forgetFailure } from '../../operations/release/unfinished';
import { readStack } from '../../operations/services/view';
import { type RunningEnvironment, withEnvironment } from '../open';
import { recover } from '../project/state/recover';
import { createScreen } from '../screen';
import { type Screen } from '../screen/screen';
import { exposuresOf, stacksAmong, type StoredStack } from '../stored';
import { ENVIRONMENT_HELP, type NamedEnvironment, targetOf } from '../target';
import { print, printError } from '../terminal/print';
import { interruption } from '../terminal/process';
import { confirm, yesOption } from '../terminal/question';
import { reportVerdict, settle } from '../verdict';
import { returnToRelease } from './return-to-release';

interface Options {
  to?: number;
  list?: true;
  yes?: true;
}

export function addRollback(program: Command): void {
  program
    .command('rollback')
    .description('return a stack to the release before, without a build or a migration')
    .argument('[environment]', ENVIRONMENT_HELP)
    .argument('<stack>', 'name of the stack')
    .option('--list', 'only list its last releases')
    .option('--to <release>', 'number of another release in that list', releaseNumber)
    .addOption(yesOption())
    .action(async (environment: string, name: string, options: Options) => {
      const target = targetOf(environment);
      await withEnvironment(target, { signal: interruption() }, async (running) => {
        const stack = stackNamed(running, name);
        if (options.list) {
          print(releasesText(name, await historyOf(running, name)));
          return;
        }
        recover(target);
        const screen = await createScreen(target, `rolling back ${name}`);
        await running.withLock(rollbackWork(name), async () => {
          await rollBack(running, stack, options, screen);
          const scope: HealthScope = { hasService: (_, other) => other === name };
          const settled = await screen.during('checking the services', () =>
            settle(running, scope, { status: screen.showWait }),
          );
          reportVerdict(target.environment, settled, { remark: ` (${screen.elapsed})` });
        });
      });
    });
}

function releaseNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('It must be the number of a release; --list shows them.');
  return Number(text);
}

function stackNamed({ environment, resources }: RunningEnvironment, name: string): StoredStack {
  const stacks = stacksAmong(resources);
  const found = stacks.find((stack) => stack.name === name);
  if (found) return found;
  const names = stacks.map((stack) => stack.name).sort();
  const fix = names.length > 0 ? `use one of: ${names.join(', ')}` : commandLine('up', environment);
  throw usageError(`${environment} has no stack '${name}'`, fix);
}

function historyOf(running: RunningEnvironment, stack: string): Promise<History> {
  return running.onManager((manager) => readHistory(manager, stack, running));
}

/** Chooses the release, shows its changes, asks if they are risky, and applies them. The caller has the lock. */
async function rollBack(
  running: RunningEnvironment,
  stored: StoredStack,
  options: Options,
  screen: Screen,
): Promise<void> {
  const { environment, onManager, signal } = running;
  const { name: stack, hasFailed } = stored;
  const [history, now, view] = await Promise.all([
    historyOf(running, stack),
    onManager((manager) => readRunningStack(manager, stack, signal)),
    readStack(stack, onManager, running),
  ]);
  print(`${releasesText(stack, history)}\n`);
  const to =
    options.to === undefined
      ? releaseBefore(history, now.services, hasFailed)
      : history.releases.find(({ number }) => number === options.to);
  if (!to) throw noSuchRelease(environment, stack, options.to);
  // The services that have failed since the stack's last release.
  const unready = stored.failedServices?.map((service) => `${stack}_${service}`);
  // An older image may not read a service's data. So working services with data keep their image (`staying`), or get
  // the older one only if the user agrees (`downgraded`). The second plan takes that into account.
  const { staying, downgraded } = await limitDowngrades(planRollback(to, now), view, running, unready);
  const plan = planRollback(to, now, { staying, exposure: exposuresOf([stored])[0] });
  if (plan.changes.length === 0 && to === currentRelease(history)) {
    const reason = hasFailed ? ', as its failed deployment was taken back' : '';
    print(`${stack} runs release ${to.number} already${reason}; name another one with --to`);
    return;
  }
  if (options.to === undefined && to === currentRelease(history))
    print(`${stack} differs from its last good release; name an earlier one with --to`);
  await approve(running, stack, to, { ...plan, downgraded }, options);
  // A stale join is the entry that an interrupted join has left in the swarm. It is down, but no machine is missing.
  const down = view.nodes.filter((node) => !isReady(node) && !isStaleJoin(node)).map(nameOf);
  if (down.length > 0) printError(`warning: continuing without the nodes that are down: ${down.join(', ')}`);
  print('');
  await returnToRelease(running, stored, { history, to, hasFailed, staying }, screen).catch((error: unknown) => {
    if (!signal.aborted) throw withHeading(`the rollback of ${stack} has failed`, error);
    const fix = `run it again, and name release ${to.number} with --to`;
    throw new Failure(
      { cause: 'interrupted; swarm goes on with the services that were changed so far', fix },
      { cause: error },
    );
  });
  print(`${stack} runs release ${to.number}, until the next up deploys what the files say`);
  await forgetFailure(running, stored.urn);
}

function noSuchRelease(environment: string, stack: string, number: number | undefined): Error {
  const missing = number === undefined ? 'no release before the running one' : `no release ${number}`;
  const fix = `name one from the list with --to, or check out an older commit and run ${commandLine('up', environment)}`;
  return usageError(`the swarm has ${missing} of ${stack}`, fix);
}

/**
 * Shows the changes, and asks if they put data at risk or open a private port.
 * @throws Error if the changes are impossible, or if the user doesn't agree
 */
async function approve(
  { environment }: NamedEnvironment,
  stack: string,
  { number }: Release,
  { changes, warnings, refusals, downgraded, exposed }: RollbackPlan & { downgraded: readonly string[] },
  { yes }: Options,
): Promise<void> {
  if (refusals.length > 0) {
    const fix = `choose another release, or check out the commit of this one and run ${commandLine('up', environment)}`;
    throw new Failure({
      cause: `${stack} can’t return to release ${number}; nothing was changed`,
      details: refusals,
      fix,
    });
  }
  print([`Returning to release ${number}:`, ...(changes.length > 0 ? changes : ['no service changes'])].join('\n  '));
  for (const warning of warnings) printError(`warning: ${warning}`);
  const dataRisk = `An earlier image may not read the data that ${downgraded.join(', ')} has written since, or is still converting.`;
  const risk = [...(downgraded.length > 0 ? [dataRisk] : []), ...exposed.map((line) => `The ${line}.`)].join('\n');
  if (risk === '') return;
  if (yes) printError(`warning: ${risk}`);
  else await confirm(environment, risk, 'this rollback needs your agreement');
}

function releasesText(stack: string, history: History): string {
  if (history.releases.length === 0) return `${stack} has no releases yet: the list begins with its next deployment`;
  const current = currentRelease(history);
  const rows = history.releases.map((release) => [
    `${release.number}${release === current ? ' (current)' : ''}`,
    release.time.replace(/\.\d+/, ''),
    release.commit ?? '-',
  ]);
  return align([['RELEASE', 'DEPLOYED', 'COMMIT'], ...rows]);
}
