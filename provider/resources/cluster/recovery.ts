/** Recovers a swarm that has permanently lost quorum, from the managers that are left. */
import { commandLine } from '../../../core/command-line';
import leftoverInterfacesScript from '../../../core/engine/leftover-interfaces.sh';
import { StepError } from '../../../core/errors';
import { wholeNumber } from '../../../core/hosts/numbers';
import { scriptCall } from '../../../core/ssh/script';
import { environmentOf } from '../../../core/state/urn';
import { type Candidate } from '../../../core/swarm/membership/formation';
import { managersOf } from '../../../core/swarm/membership/plan';
import { planRecovery, type Survivor } from '../../../core/swarm/membership/recovery';
import { within } from '../../../core/time-limit';
import { type Access, type SwarmTarget } from '../../../operations/access/access';
import { withDefaultLimits } from '../../../operations/access/limits';
import { survey } from '../../../operations/access/survey';
import { waitUntil, type Observation } from '../../../operations/access/wait';
import { NoManager } from '../../../operations/no-manager';
import { type OperationContext } from '../../protocol/resource';
import { giveUp } from '../../run/outages/given-up';
import { allowsQuorumLoss, overrideHint } from '../../run/outages/override';
import { type RunParts } from '../../run/run';
import { swarmIdOf } from '../node/certificate';
import { listNodes } from '../node/observe';
import raftState from './raft-state.sh';

/** A swarm with its id and all managers that it may have. */
type KnownSwarm = SwarmTarget & { clusterId: string };

/**
 * Waits until the swarm has a leader. If too few managers are left to elect one, recovers the swarm from the manager
 * with the newest data, if the user has allowed that.
 * @throws StepError with the calculation and the fix; in that case no node leaves in this run
 */
export async function ensureQuorum(
  run: RunParts<'access' | 'environment' | 'failures' | 'membership' | 'notices'>,
  swarm: KnownSwarm,
  context: OperationContext,
): Promise<void> {
  try {
    await listNodes(run, swarm, context);
  } catch (error) {
    if (!(error instanceof NoManager) || !error.mayBeElection) throw error;
    await recover(run, swarm, error, context).catch((reason: unknown) => {
      run.membership.refuseManagerChange(swarm.clusterId, 'the swarm has no quorum');
      throw reason;
    });
  }
}

/**
 * Recovers the swarm from one of the surviving managers, if the user has agreed with SWARM_ALLOW_QUORUM_LOSS.
 * @param failure why no manager works
 */
async function recover(
  run: RunParts<'access' | 'environment' | 'failures' | 'notices'>,
  swarm: KnownSwarm,
  failure: NoManager,
  context: OperationContext,
): Promise<void> {
  const candidates = await surveyAll(run.access, swarm, context);
  const [first, ...rest] = await findSurvivors(run.access, swarm, candidates, context);
  if (!first) throw failure;
  const plan = planRecovery([first, ...rest]);
  if (!plan.allowed) throw new StepError({ ...failure.parts, cause: plan.cause, fix: plan.fix });
  const survivors = [first, ...rest].map(({ name }) => name).join(', ');
  const cause = `only ${survivors} can recover the swarm: ${plan.reason}`;
  if (!allowsQuorumLoss(cause, context)) {
    const fix = `start the managers that are down${overrideHint(context.agreements)}`;
    throw new StepError({ ...failure.parts, cause, fix });
  }
  // The rest of the run doesn't try the dead managers again, if they have left the environment.
  for (const { name } of candidates.filter((candidate) => !candidate.swarm)) giveUp(run, name);
  await recoverFrom(plan.on, run.access, swarm, context);
  await waitForManagers(1 + rest.length, run, swarm, context);
  context.info(`recovered the swarm from ${plan.on}`);
}

/**
 * Returns the running managers of this swarm, each with the managers that it knows (`group`), and the index of its last
 * Raft commit, which shows who has the newest data.
 */
async function findSurvivors(
  access: Access,
  { managers, clusterId }: KnownSwarm,
  candidates: readonly Candidate[],
  context: OperationContext,
): Promise<Survivor[]> {
  const perManager = managers.map(async (manager, index): Promise<Survivor[]> => {
    const local = candidates[index]?.swarm;
    if (!local?.ControlAvailable) return [];
    const machine = await access.connect(manager, context);
    const { DockerRootDir: root } = await machine.api.info({ signal: context.signal });
    if ((await swarmIdOf(machine, context, root)) !== clusterId) return [];
    const { command, stdin } = scriptCall({ shell: 'sh', text: raftState, variables: { ROOT: root } });
    const options = { stdin, signal: context.signal };
    const output = await machine.ssh.run('reading its copy of the swarm state', command, options);
    const group = (local.RemoteManagers ?? []).map(({ NodeID }) => NodeID);
    const commit = wholeNumber(/^commit=(.*)$/m.exec(output)?.[1]);
    return [{ name: manager.name, nodeId: local.NodeID, group, commit, autolock: output.includes('autolock=yes') }];
  });
  return (await Promise.all(perManager)).flat();
}

/**
 * Returns the answers of all managers that can be reached. Right after the loss of the leader, an answer may take 20 s
 * (moby's timeout for requests to the leader). A manager whose engine is stopped is not lost: once it is started, the
 * swarm may work again.
 * @throws StepError if a machine can be reached but its engine does not answer in time
 */
async function surveyAll(
  access: Access,
  { managers, limits }: KnownSwarm,
  context: OperationContext,
): Promise<Candidate[]> {
  const refreshing = commandLine('up', environmentOf(context.urn), '--refresh');
  const wait = {
    machine: managers.map(({ name }) => name).join(', '),
    step: 'the engines of all machines that can be reached',
    limitSeconds: withDefaultLimits(limits).engineSeconds,
    fix: `start Docker: ${refreshing}, or systemctl start docker on the machine; if it never answers, switch the machine off`,
  };
  return waitUntil(wait, context, async (): Promise<Observation<Candidate[]>> => {
    // No warnings about managers that don't answer: the refusal or warning that follows speaks of them.
    const candidates = await survey(access, managers, { ...context, warn: () => undefined });
    const unanswered = managers.filter((_manager, index) => candidates[index]?.swarm === undefined);
    // Finds the machines that accept SSH although their engine didn't answer. One second is enough, as the survey has
    // already connected to every machine that can be reached.
    const attempts = unanswered.map(async (manager) =>
      within({ signal: context.signal, seconds: 1 }, (signal) => access.ssh(manager, { ...context, signal })).then(
        () => [manager.name],
        () => [],
      ),
    );
    const stuck = (await Promise.all(attempts)).flat();
    return stuck.length === 0 ? { done: candidates } : { pending: `no answer from ${stuck.join(', ')}` };
  });
}

/**
 * Makes a manager the only one. Docker stops all containers of the machine for this, and its overlay networks only work
 * again after a restart (moby issue 36860). The machine finishes both steps even if this run is interrupted. It also
 * restarts Docker if the command fails, as Docker would otherwise not be in any swarm.
 */
async function recoverFrom(
  name: string,
  access: Access,
  { managers, limits }: SwarmTarget,
  context: OperationContext,
): Promise<void> {
  const manager = managers.find((other) => other.name === name);
  if (!manager) throw new Error(`${name} is not among the managers`);
  const { ssh } = await access.connect(manager, context);
  context.status(`making ${name} the only manager of the swarm`);
  const { drainSeconds, engineSeconds } = withDefaultLimits(limits);
  const text = `${leftoverInterfacesScript}
trap 'systemctl restart docker; remove_leftover_interfaces' EXIT
docker swarm init --force-new-cluster --advertise-addr "$ADDRESS" >/dev/null`;
  const { command, stdin } = scriptCall({ shell: 'sh', text, variables: { ADDRESS: manager.address } });
  await ssh.run('making it the only manager of the swarm', command, {
    stdin,
    timeoutSeconds: drainSeconds + engineSeconds,
    signal: context.signal,
  });
}

/**
 * Waits for the other managers: they notice by themselves that they were removed, and join again within two minutes
 * (measured).
 */
async function waitForManagers(
  count: number,
  run: RunParts<'access' | 'environment' | 'notices'>,
  swarm: SwarmTarget,
  context: OperationContext,
): Promise<void> {
  const wait = {
    machine: swarm.managers.map(({ name }) => name).join(', '),
    step: 'the remaining managers to join the swarm again',
    limitSeconds: withDefaultLimits(swarm.limits).readySeconds,
    fix: 'run it again: the swarm works; see `journalctl -u docker` on the manager that is missing in `docker node ls`',
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    // After its restart, the first manager needs a moment to become the leader.
    const nodes = await listNodes(run, swarm, context).catch((error: unknown) => {
      if (error instanceof NoManager) return [];
      throw error;
    });
    const back = managersOf(nodes).filter(({ reachable }) => reachable);
    return back.length >= count ? { done: true } : { pending: `${back.length} of ${count}` };
  });
}
