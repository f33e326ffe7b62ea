/** Returns a stack to one of its releases. */
import { subcommandLine } from '../../core/command-line';
import { type ApiNode } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { routesAmong } from '../../core/https/route-labels';
import { HTTPS_STACK } from '../../core/https/sites';
import { isBuiltOnNodes } from '../../core/registries';
import { type NodeEndpoint } from '../../core/swarm/endpoints';
import { isAt, isReady, isStaleJoin, nameOf } from '../../core/swarm/membership/nodes';
import { lacksImageOf, shortImage, withoutMissingImageConstraint } from '../../core/swarm/missing-images';
import { historiesAmong, type History, type Release } from '../../core/swarm/releases/history';
import { planRollback, type RollbackPlan, type RunningStack } from '../../core/swarm/releases/rollback';
import { imageOf } from '../../core/swarm/releases/undo';
import { keptMounts, withKeptMounts } from '../../core/swarm/volumes/kept-mounts';
import { reasonToWait, type StatefulService, statefulServices } from '../../core/swarm/volumes/location';
import { type ConnectedMachine, type RunOnManager, type SwarmAccess } from '../access/access';
import { type Logins, loginsFor } from '../access/registry-logins';
import { readSwarm, stackFilter, viewStack } from '../access/services';
import { type StepContext } from '../context';
import { DataGuard } from '../data/guard';
import { blankRecord, readRecords } from '../data/record';
import { Original } from '../images/transfer/copy';
import { markImageMissing, markImagePresent } from '../images/labels';
import { stockOf } from '../images/stock';
import { type Investigation } from '../services/diagnose';
import { hold, release, servicesToHold } from '../volumes/holds';
import { markRolledBack } from './history';
import { placeDuringOutage } from './outage';
import { pruneServices } from './services';
import { nameInStack, viewServices } from './view';
import { deployWaves } from './waves';

export async function readRunningStack(
  { api }: ConnectedMachine,
  stack: string,
  signal: AbortSignal,
): Promise<RunningStack> {
  const [view, configs, secrets, proxies] = await Promise.all([
    viewServices(api, stack, signal),
    api.configs({}, { signal }),
    api.secrets({}, { signal }),
    api.services(stackFilter(HTTPS_STACK), { signal }),
  ]);
  // The constraint that avoids nodes without the image must not count as a difference between releases.
  const services = view.services.map((service) => ({ ...service, Spec: withoutMissingImageConstraint(service.Spec) }));
  const released = historiesAmong(configs).get(stack)?.releases[0]?.services ?? [];
  return { ...view, services, configs, secrets, released, routes: routesAmong(proxies) };
}

export interface Rollback extends Pick<Investigation, 'machineOf'> {
  environment: string;
  stack: string;
  history: History;
  to: Release;
  /** If empty, those of the user on the manager are used. */
  registries: Logins;
  /** Longest time without another running task. */
  limitSeconds: number;
}

/** @throws StepError if a service fails; the stack then runs what it ran before */
export async function rollBackStack(rollback: Rollback, onManager: RunOnManager, context: StepContext): Promise<void> {
  const { environment, stack, history, to, registries, limitSeconds, machineOf } = rollback;
  const { signal } = context;
  const plan = async (): Promise<RollbackPlan> =>
    planRollback(to, await onManager((manager) => readRunningStack(manager, stack, signal)));
  const mark = (number?: number): Promise<void> =>
    onManager((manager) => markRolledBack(manager, stack, number, context));
  const [logins, planned] = await Promise.all([
    onManager((manager) => loginsFor(manager, registries, context)),
    plan(),
  ]);
  const { specs: changing } = planned;
  const guard = await checkData(rollback, planned, logins, onManager, context);
  await guard.secure();
  const snapshot = await readSwarm(onManager, context);
  const isChanging = ({ service }: StatefulService): boolean => changing.some(({ Name }) => Name === service.Spec.Name);
  // Swarm chooses a node for each new task, and would leave local volumes behind.
  await hold(onManager, servicesToHold(snapshot).filter(isChanging), context);
  const waiting = new Set<string>();
  for (const stateful of statefulServices(snapshot).filter(isChanging)) {
    const { Spec } = stateful.service;
    const reason = reasonToWait(Spec, stateful);
    if (reason === undefined) continue;
    context.warn(`${Spec.Name} ${reason}`);
    waiting.add(nameInStack(stack, Spec));
  }
  // Plan again, as the holds have changed the specs.
  const { specs: held, removed } = await plan();
  const kept = held.map((spec) =>
    withKeptMounts(spec, keptMounts(guard.plan.specs.find(({ Name }) => Name === spec.Name) ?? spec)),
  );
  for (const { service, nodes } of statefulServices(snapshot)) await guard.prepare(service.Spec.Name, nodes);
  const toPlace = { environment, stack, specs: kept, nodes: snapshot.nodes };
  const { specs } = await placeDuringOutage(toPlace, onManager, context);
  const waves = to.waves.filter((wave) => specs.some(({ Name }) => wave.includes(Name)));
  const isUnwanted = ({ Spec }: { Spec: { Name: string } }): boolean => removed.includes(Spec.Name);
  const found = await onManager(({ api }) => viewStack(api, stack, signal));
  // Mark the stack before the first change, as swarm continues an update even if this command is interrupted.
  await mark(to === history.releases[0] ? undefined : to.number);
  try {
    await deployWaves(
      { environment, stack, specs, logins, waiting, limitSeconds, waves, isUnwanted, machineOf },
      found,
      onManager,
      context,
    );
  } catch (error) {
    if (!signal.aborted) await mark(history.rolledBackTo);
    throw error;
  }
  await onManager((manager) => pruneServices(manager, stack, isUnwanted, context));
  await guard.record();
  await release(onManager, isChanging, context);
}

/** @throws DataRefusal if a service of the release would start without its data */
async function checkData(
  { environment, stack, to, machineOf }: Rollback,
  { specs, removed }: RollbackPlan,
  logins: Logins,
  onManager: RunOnManager,
  context: StepContext,
): Promise<DataGuard> {
  const { signal } = context;
  const [snapshot, records] = await Promise.all([
    onManager(({ api }) => viewStack(api, stack, signal)),
    readRecords(onManager, signal),
  ]);
  const touched = new Set([...specs.map(({ Name }) => Name), ...removed]);
  const staying = snapshot.services.map(({ Spec }) => Spec).filter(({ Name }) => !touched.has(Name));
  const record = records.get(stack) ?? blankRecord(stack, snapshot);
  const command = subcommandLine('rollback', environment, stack, '--to', String(to.number));
  const withoutEdit = 'to keep the data, take your other changes back in the files, and run up';
  const occasion = {
    machine: `stack ${stack}`,
    step: 'rolling it back (no service was changed)',
    command,
    withoutEdit,
  };
  return DataGuard.check(
    { record, snapshot, specs: [...specs, ...staying], touched, logins, occasion },
    { environment, onManager, machineOf },
    context,
  );
}

export interface MachineWithImages extends NodeEndpoint {
  /** The built images that the last `up` has brought to it. Default: unknown. */
  images?: readonly string[];
}

/**
 * Copies the built images of these services to the nodes that lack them, such as nodes that have joined since. A node that
 * doesn't answer gets a label instead, which keeps the services off it.
 * @param seconds time limit of each transfer
 * @throws StepError if no node has an image
 */
export async function provideBuiltImages(
  { specs, time }: Pick<RollbackPlan, 'specs'> & Pick<Release, 'time'>,
  machines: readonly MachineWithImages[],
  { logIn, onManager }: SwarmAccess,
  seconds: number,
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  const built = new Map(specs.filter((spec) => isBuiltOnNodes(imageOf(spec))).map((spec) => [imageOf(spec), spec]));
  const nodes = built.size === 0 ? [] : await onManager(({ api }) => api.nodes({}, { signal }));
  for (const [image, spec] of built) {
    const ask = async (node: ApiNode) => {
      const machine = machines.find((one) => isAt(node, one));
      if (!machine || !isReady(node)) return [];
      const ssh = await logIn(machine);
      return [{ node, ssh, ...(await stockOf(ssh, image, signal)) }];
    };
    const stocks = (await Promise.all(nodes.map((node) => ask(node).catch(() => [])))).flat();
    signal.throwIfAborted();
    const holders = new Map(stocks.filter(({ hasImage }) => hasImage).map(({ platform, ssh }) => [platform, ssh]));
    if (holders.size === 0) {
      throw new StepError({
        machine: image,
        step: 'finding the image',
        cause: 'no reachable node has this image any more; nothing was changed',
        fix: 'choose another release, or check out its commit and run up, which builds it again',
      });
    }
    for (const [platform, holder] of holders) {
      const original = new Original(holder, image, seconds);
      const alike = stocks.filter((stock) => stock.platform === platform);
      const lacking = alike.filter(({ hasImage }) => !hasImage);
      await Promise.all(lacking.map(({ ssh }) => original.copyTo(ssh, context))).finally(() => original.close());
      for (const { node } of alike) await markImagePresent(onManager, node, image, context);
    }
    for (const node of nodes.filter((one) => !isStaleJoin(one) && !stocks.some((stock) => stock.node === one))) {
      // A node that was a member at the time of the release has got either the image or the label then.
      const wasMember = Date.parse(node.CreatedAt) <= Date.parse(time);
      const hasGotIt = machines.some((machine) => isAt(node, machine) && machine.images?.includes(image));
      if (!lacksImageOf(node, spec) && (wasMember || hasGotIt)) continue;
      await markImageMissing(onManager, node, image, context);
      context.warn(`${nameOf(node)} doesn’t answer, and lacks ${shortImage(image)}: its tasks are kept off that node`);
    }
  }
}
