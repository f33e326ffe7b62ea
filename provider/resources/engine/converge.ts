/** Installs, configures and updates the engine of a machine. */
import { type Software } from '../../../core/engine/software';
import { type SshConnection } from '../../../core/ssh/session';
import { type Harm } from '../../../core/swarm/takeover/harm';
import { applyDaemonFile, validateDaemonFile, type DaemonConfiguration } from '../../../operations/access/daemon';
import { withDefaultLimits, type Limits } from '../../../operations/access/limits';
import { type EngineUpdater } from '../../../operations/update/engine-updater';
import { waitForEngine } from '../../../operations/update/wait-for-engine';
import { type OperationContext } from '../../protocol/resource';
import { dataAccess } from '../../run/node-access';
import { assertHarmless } from '../../run/outages/override';
import { requireMachine } from '../../run/outages/unreachable';
import { type RunParts } from '../../run/run';
import { assertDataStays } from './data-root';
import { assertInstallable, collectFacts, type MachineFacts } from './facts';
import { saveOrLoadImages, mayChangeStore } from './image-store';
import { changePackages } from './install';
import { changedDaemonKeys, planFor, type EnginePlan } from './plan';
import { outputsOf, type EngineInputs, type EngineOutputs } from './properties';
import { removeRepository, writeRepository } from './repository';
import { engineHarms } from './takeover';

/** The update of one engine. */
interface EngineWork {
  ssh: SshConnection;
  inputs: EngineInputs;
  /** The wanted daemon.json; undefined: it is not changed. */
  daemon?: DaemonConfiguration;
  limits: Limits;
  facts: MachineFacts;
  software?: Software;
  plan: EnginePlan;
  /** The running engine may have another image store afterwards. */
  changesStore: boolean;
  context: OperationContext;
}

/**
 * Checks a machine and makes the necessary changes to its engine. A change that stops containers is part of the rolling
 * update of the swarm.
 * @param before outputs of the previous run, if any
 * @throws StepError; everything that can be checked in advance is checked before containers stop
 */
export async function convergeEngine(
  run: RunParts<'access' | 'checked' | 'downNodes' | 'environment' | 'firstContact'>,
  updater: EngineUpdater,
  inputs: EngineInputs,
  context: OperationContext,
  before?: EngineOutputs,
): Promise<EngineOutputs> {
  const { name, connection, packages = [], managers = [] } = inputs;
  const limits = withDefaultLimits(inputs.limits);
  const ssh = await requireMachine(run, inputs, 'changing its engine', context);
  context.status('checking its engine');
  // If the last run had a `version`, it put these packages on hold (as `apt-mark hold` does). The plan may undo that.
  const formerlyHeld = before?.version === undefined ? [] : before.packages;
  const facts = await collectFacts(ssh, [...packages, ...formerlyHeld], context.signal);
  const planned = planFor(inputs, facts, formerlyHeld);
  const { software, daemon, plan } = planned;
  await assertDataStays(ssh, daemon, facts, context);
  const takesOverEngine = !before && facts.isRunning;
  if (takesOverEngine) await refuseHarmfulTakeover(run, inputs, engineHarms(name, planned, facts), context);
  const { version } = inputs;
  const storeBefore = { version: before?.installedVersion, daemon: facts.daemonFile };
  const storeAfter = { version: plan.install ? version : storeBefore.version, daemon: daemon ?? storeBefore.daemon };
  const changesStore = plan.disruptive && mayChangeStore(storeBefore, storeAfter);
  const work: EngineWork = { ssh, inputs, daemon, limits, facts, software, plan, changesStore, context };
  const { isRunning, hasDocker } = facts;
  const { machineOf } = dataAccess(run, { managers, limits }, context);
  const engineChange = { machine: { name, connection }, managers, machineOf, limits, isRunning };
  // The updater drains the node around the change, one node at a time. It also starts a stopped engine, and ends the
  // drain that an interrupted update may have left.
  const isStopped = hasDocker && !isRunning;
  if (plan.disruptive || isStopped) {
    await updater.change({ ...engineChange, prepare: () => prepare(work), change: () => change(work) }, context);
  } else {
    await prepare(work);
    await change(work);
    if (hasDocker) await updater.completeInterrupted(engineChange, context);
  }
  const { info, engine } = await waitForEngine(run.access, inputs, limits.engineSeconds, context);
  const answer = { ...info, ApiVersion: engine.api.apiVersion };
  return outputsOf(inputs, await collectFacts(ssh, packages, context.signal), answer);
}

/**
 * Refuses to disturb an engine that somebody else has set up and uses. Preflight makes the same check, but a program
 * need not tell it the engine's settings, and they may have changed since.
 */
async function refuseHarmfulTakeover(
  run: RunParts<'access' | 'firstContact'>,
  inputs: EngineInputs,
  harms: readonly Harm[],
  context: OperationContext,
): Promise<void> {
  const { urn, agreements, signal } = context;
  if (harms.length === 0 || agreements.has('SWARM_ALLOW_TAKEOVER') || !run.firstContact.mayBeInUse(inputs.name, urn))
    return;
  const { ContainersRunning, Swarm } = await (await run.access.connect(inputs, context)).api.info({ signal });
  const isInUse = ContainersRunning > 0 || Swarm.LocalNodeState !== 'inactive';
  if (isInUse) assertHarmless(harms, `Docker on ${inputs.name} was not changed`, context);
}

/** Does everything that is possible, and checks everything that can be checked, while the engine keeps running. */
async function prepare(work: EngineWork): Promise<void> {
  const { ssh, inputs, daemon, limits, facts, software, plan, changesStore, context } = work;
  const { name, version } = inputs;
  if (plan.install) assertInstallable(name, facts);
  if (plan.repository === 'write' && software?.repository) {
    const target = { ssh, manager: software.manager, limitSeconds: limits.installSeconds };
    await writeRepository(target, software.repository, context);
  }
  // Packages are downloaded in advance, unless an earlier installation is incomplete: apt downloads nothing then. The
  // installation itself completes the earlier one first.
  if (software && facts.hasDocker && plan.install && facts.unfinishedPackages.length === 0) {
    await changePackages(ssh, 'download', { software, version, limitSeconds: limits.installSeconds }, context);
  }
  // daemon.json is checked if it changes, and also before an installation, as a new version of Docker may reject a file
  // that the old one accepts.
  const needsValidation = plan.install || changedDaemonKeys(daemon, facts.daemonFile).length > 0;
  const file = daemon ?? facts.daemonFile;
  if (facts.hasDocker && needsValidation && typeof file === 'object') await validateDaemonFile(ssh, file, context);
  if (changesStore) await saveOrLoadImages(ssh, 'save', limits.installSeconds, context);
}

async function change(work: EngineWork): Promise<void> {
  const { ssh, limits, facts, changesStore, context } = work;
  await changeEngine(work);
  if (facts.hasSavedImages || changesStore) await saveOrLoadImages(ssh, 'load', limits.installSeconds, context);
}

async function changeEngine(work: EngineWork): Promise<void> {
  const { ssh, inputs, daemon, limits, software, plan, context } = work;
  const { version } = inputs;
  // Containers may take long to stop, and the engine may take long to answer again.
  const restartSeconds = limits.drainSeconds + limits.engineSeconds;
  if (plan.daemon !== 'keep') await applyDaemonFile(ssh, plan.daemon, daemon, restartSeconds, context);
  if (!software) return;
  const installation = { software, version, limitSeconds: limits.installSeconds };
  if (plan.install) await changePackages(ssh, 'install', installation, context).catch(explainFirstStart(work));
  if (plan.hold) await changePackages(ssh, 'hold', installation, context);
  if (plan.unhold.length > 0) {
    const former = { ...software, packages: plan.unhold };
    await changePackages(ssh, 'unhold', { ...installation, software: former }, context);
  }
  if (plan.repository === 'remove') {
    await removeRepository({ ssh, manager: software.manager, limitSeconds: limits.installSeconds }, context);
  }
}

/**
 * Returns an error handler for the installation. If Docker is new on the machine, it checks whether daemon.json is the
 * cause. That wasn't possible earlier, as there was no dockerd to check the file.
 */
function explainFirstStart({ ssh, facts, daemon, context }: EngineWork): (error: unknown) => Promise<never> {
  return async (error) => {
    context.signal.throwIfAborted();
    if (!facts.hasDocker && daemon)
      await validateDaemonFile(ssh, daemon, context, { step: 'starting Docker for the first time' });
    throw error;
  };
}
