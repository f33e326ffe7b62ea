/**
 * Replaces the networks and volumes of a stack whose settings differ from its compose file, as Docker can change
 * neither. That is a step of its own before the release: the services pause, and resume in the version that they had.
 * If they don't run then, they get the old networks and volumes back.
 */
import { networksOf } from '../../../core/compose/swarm-spec';
import { copyOf } from '../../../core/docker/network-options';
import type { NetworkRequest } from '../../../core/docker/requests';
import type { ApiNetwork, ApiService } from '../../../core/docker/types';
import { changeRefusal, hasCode, messageOf, StepError } from '../../../core/errors';
import { type Cause, joinCauses } from '../../../core/swarm/cause';
import { recordsAmong } from '../../../core/swarm/data/record';
import { mountsIn } from '../../../core/swarm/data/volumes/local';
import {
  declaredVolumes,
  findOutdatedCopies,
  hasOptions,
  obstaclesToCopy,
  type OutdatedCopy,
  placesToCompare,
  successorOf,
  withVolumeOptions,
} from '../../../core/swarm/data/volumes/options';
import { encryptsNetworks, withEncryption } from '../../../core/swarm/encryption';
import { swarmMtu, withMtu } from '../../../core/swarm/mtu';
import { isDetached } from '../../../core/swarm/releases/detach';
import { changedNetworks, hasLostMtu } from '../../../core/swarm/releases/network-settings';
import { type Replaced, usersOf } from '../../../core/swarm/releases/network-change';
import { stackIn, type SwarmSnapshot } from '../../../core/swarm/snapshot';
import { stackOf } from '../../../core/swarm/specs';
import { startSecondsOf } from '../../../operations/access/limits';
import { changeService, readSwarm, readSwarmState, type SwarmState } from '../../../operations/access/services';
import { guardServices } from '../../../operations/data/guard';
import { NodeReader } from '../../../operations/data/reader';
import { planOrRefuse } from '../../../operations/release';
import type { PlannedRelease } from '../../../operations/release/observe';
import type { ReleaseAccess } from '../../../operations/release/request';
import { recreateVolume } from '../../../operations/volumes/recreate';
import type { OperationContext } from '../../protocol/resource';
import type { RunParts } from '../../run/run';
import { findObstacles, NetworkReplacement } from '../cluster/replace-networks';
import { currentRecord } from './data/guard';
import type { Deployment } from './deployment';
import { type DeploymentRequest, type RequestingRun, requestOf } from './request';
import { networkKey } from './state/observe';
import { StoredStacks } from './state/stored-stacks';

/** The swarm has one record of a replacement, so the stacks of a run take this mutex. */
const REPLACEMENT = 'replacement of networks and volumes';

interface Planned {
  request: DeploymentRequest;
  release: PlannedRelease;
}

interface Differences extends Replaced {
  copies: readonly OutdatedCopy[];
}

export class StackReplacement {
  private readonly pause: NetworkReplacement;
  private readonly reader: NodeReader;

  constructor(
    private readonly deployment: Deployment,
    private readonly run: RequestingRun & RunParts<'state'>,
    private readonly access: ReleaseAccess,
    private readonly context: OperationContext,
  ) {
    const { name, limitSeconds, limits } = deployment;
    const stack = { name: `stack ${name}`, limitSeconds, startSeconds: startSecondsOf(limits) };
    this.pause = new NetworkReplacement(access.onManager, stack, context);
    this.reader = new NodeReader(access.machineOf, context.signal);
  }

  /**
   * Replaces what differs, and returns the plan for the release that follows.
   * @throws StepError (`refused`) before anything is replaced
   */
  async applyAndPlan(found: SwarmState): Promise<Planned> {
    const isPaused = stackIn(found, this.deployment.name).services.some(({ Spec }) => isDetached(Spec));
    const swarm = isPaused ? await this.finishInterrupted() : found;
    const differences = await this.findDifferences(swarm);
    if (differences.networks.length === 0 && differences.copies.length === 0) return this.plan(swarm);
    await this.assertReplaceable(differences, swarm);
    // Nothing pauses for a release that would be refused.
    await this.plan(swarm, differences.volumes);
    await this.access.mutexes.get(REPLACEMENT).run(this.context.signal, () => this.replace(differences, swarm));
    return this.plan(await this.readSwarm()).catch((error: unknown) => {
      // A refusal would promise that nothing was changed.
      if (!(error instanceof StepError) || !hasCode(error, 'refused')) throw error;
      throw new StepError({ ...error.parts, code: undefined, outcome: undefined });
    });
  }

  /** @param unchecked the volumes whose data isn't looked for, as their old folders may be gone */
  private async plan(swarm: SwarmState, unchecked: readonly string[] = []): Promise<Planned> {
    const { deployment, run, access, context } = this;
    const request = await requestOf(deployment, swarm, run, access, context);
    if (request.record && unchecked.length > 0) {
      const entries = request.record.entries.filter(({ source }) => !unchecked.includes(source));
      request.record = { ...request.record, entries };
    }
    return { request, release: await planOrRefuse(request, swarm, access, context) };
  }

  /** Also waits for another stack of this run, whose replacement may have paused services of this one. */
  private async finishInterrupted(): Promise<SwarmState> {
    const { signal } = this.context;
    await this.access.mutexes.get(REPLACEMENT).run(signal, async () => {
      const { Spec } = await this.access.onManager(({ api }) => api.swarmInspect({ signal }));
      await this.pause.finishInterrupted(Spec);
    });
    return this.readSwarm();
  }

  private async findDifferences(swarm: SwarmState): Promise<Differences> {
    const { name, model } = this.deployment;
    const declared = declaredVolumes(name, model);
    const { services, tasks } = stackIn(swarm, name);
    const mounts = [...declared.map(({ mount }) => mount), ...services.flatMap(({ Spec }) => mountsIn(Spec))];
    // A service with a share may start on any node. Other stacks don't wait for nodes on which they have no task.
    const nodes = swarm.nodes.filter(({ ID }) => mounts.some(hasOptions) || tasks.some(({ NodeID }) => NodeID === ID));
    if (declared.length > 0) await this.reader.readDisks(nodes, []);
    const copies = findOutdatedCopies(declared, nodes, this.reader.disks);
    const volumes = [...new Set(copies.map((copy) => copy.declared.name))];
    return { networks: this.networksToReplace(swarm), volumes, copies };
  }

  private networksToReplace({ networks }: SwarmState): ApiNetwork[] {
    const { name, model, deployed } = this.deployment;
    const own = networks.filter((network) => networksOf(model, name).own.some(({ Name }) => Name === network.Name));
    const changed = changedNetworks(this.deployment, own);
    return own.filter((network) => changed.includes(network) || hasLostMtu(network, deployed[networkKey(network)]));
  }

  private async assertReplaceable(differences: Differences, swarm: SwarmState): Promise<void> {
    const { deployment, reader, access, context } = this;
    const { name, data, predecessors = [] } = deployment;
    const record = currentRecord(data, recordsAmong(swarm.configs), predecessors);
    const obstacles: Cause[] = [];
    for (const outdated of differences.copies) {
      await reader.readDisks(
        [outdated.node],
        placesToCompare(outdated).filter((place) => place !== undefined),
      );
      obstacles.push(...obstaclesToCopy(outdated, reader.disks.get(outdated.node.ID), record));
    }
    const stacks = await this.stacksAmong(usersOf(differences, swarm.services));
    obstacles.push(...(await findObstacles(differences, swarm, stacks, access.onManager, context.signal)));
    if (obstacles.length === 0) return;
    const step = { subject: `stack ${name}`, step: 'deploying it', outcome: 'no service was changed' };
    throw changeRefusal({ ...step, ...joinCauses(obstacles) });
  }

  /** Names the stacks that may be paused. The state is only read if a service of another stack is concerned. */
  private async stacksAmong(services: readonly ApiService[]): Promise<string[]> {
    const { name } = this.deployment;
    if (services.every(({ Spec }) => stackOf(Spec) === name)) return [name];
    const { signal, urn } = this.context;
    const { ID } = await this.access.onManager(({ api }) => api.swarmInspect({ signal }));
    return [name, ...(await new StoredStacks(this.run.state).namesIn(urn, ID))];
  }

  private async replace(differences: Differences, { networks }: SwarmState): Promise<void> {
    const { access, context } = this;
    await guardServices((service) => usersOf(differences, [service]).length > 0, access, context);
    const before = await readSwarm(access.onManager, context);
    const services = usersOf(differences, before.services);
    const replacement = {
      old: differences.networks,
      networks: await this.successorsOf(differences.networks, networks),
      services,
      whilePaused: () => this.replaceVolumes(differences.copies, services, 'declared'),
    };
    try {
      await this.pause.replace(replacement, before);
    } catch (error) {
      context.signal.throwIfAborted();
      if (!(error instanceof StepError) || hasCode(error, 'lock-lost')) throw error;
      const outcome = await this.putBack(differences, services, before).then(
        () => 'its networks and volumes have their former settings again',
        (failure: unknown) => `going back to the former settings failed too: ${messageOf(failure)}`,
      );
      const fix = 'correct the settings; if the services need other changes for them, release those first';
      throw new StepError({ ...error.parts, details: [...(error.parts.details ?? []), outcome], fix });
    }
  }

  private async putBack(differences: Differences, services: ApiService[], before: SwarmSnapshot): Promise<void> {
    const { networks } = await this.readSwarm();
    const replacement = {
      old: networks.filter(({ Id, Name }) => differences.networks.some((old) => old.Name === Name && old.Id !== Id)),
      networks: differences.networks.map(copyOf),
      services,
      whilePaused: () => this.replaceVolumes(differences.copies, services, 'former'),
    };
    await this.pause.replace(replacement, before);
  }

  /** Returns the declared networks, with the MTU and the encryption of the swarm. */
  private async successorsOf(old: readonly ApiNetwork[], all: readonly ApiNetwork[]): Promise<NetworkRequest[]> {
    const { name, model } = this.deployment;
    const { Spec } = await this.access.onManager(({ api }) => api.swarmInspect({ signal: this.context.signal }));
    return networksOf(model, name)
      .own.filter(({ Name }) => old.some((network) => network.Name === Name))
      .map((network) => withMtu(encryptsNetworks(Spec) ? withEncryption(network) : network, swarmMtu(all)));
  }

  /** @param paused the services as they were before the pause */
  private async replaceVolumes(
    copies: readonly OutdatedCopy[],
    paused: readonly ApiService[],
    options: 'declared' | 'former',
  ): Promise<void> {
    if (copies.length === 0) return;
    const { access, context } = this;
    // The services get the options too, as they may resume on a node that has yet to create the volume.
    for (const { ID, Spec } of paused.filter((service) => stackOf(service.Spec) === this.deployment.name)) {
      const mounts = options === 'declared' ? copies.map(({ declared }) => declared.mount) : mountsIn(Spec);
      await changeService(access.onManager, ID, context, (spec) => withVolumeOptions(spec, mounts));
    }
    for (const outdated of copies) {
      const successor = options === 'declared' ? successorOf(outdated) : outdated.copy;
      await recreateVolume(await this.reader.connect(outdated.node), outdated.copy.Name, successor, context);
    }
  }

  private readSwarm(): Promise<SwarmState> {
    return this.access.onManager((manager) => readSwarmState(manager, this.context));
  }
}
