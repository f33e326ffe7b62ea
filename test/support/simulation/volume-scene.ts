/** A stack with volumes on a simulated swarm. Each task creates its volumes, so a second copy shows a start without data. */
import { Agreements } from '../../../core/agreements';
import { type ApiTask } from '../../../core/docker/types';
import { mapValues } from '../../../core/records';
import { type PropertyMap } from '../../../core/state/values';
import { type VolumePolicies } from '../../../core/swarm/data/volumes/local';
import { isVolumeLabel, withDisposable, withoutPin } from '../../../core/swarm/data/volumes/marks';
import { type RunOnManager } from '../../../operations/access/access';
import { readSwarm } from '../../../operations/access/services';
import { labelNodes } from '../../../operations/data/labels';
import { healthText } from '../../../operations/health/text';
import { VolumeSwarm } from '../../../operations/volumes/swarm';
import { healthOf } from '../provider/health';
import { type SimulatedNode } from './environment';
import { Scene } from './scene';
import { changeByHand, StackRun } from './stack-run';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';

export const APP_URN = 'urn:pulumi:test::swarm::swarm:index:Stack::app';
export const DISPOSABLE: VolumePolicies = { default: 'disposable' };

/** Returns a service on the workers n4 and n5 with the volume `data`. */
export function database(deploy: object = {}, more: object = {}): object {
  return { image: 'db:1', volumes: ['data:/data'], deploy: { ...on('node.role == worker'), ...deploy }, ...more };
}

export function on(...constraints: string[]): object {
  return { placement: { constraints } };
}

export class VolumeScene {
  readonly run: StackRun;
  services: Record<string, object> = { db: database() };
  volumes: Record<string, object> = { data: {}, logs: {} };

  private constructor(readonly scene: Scene) {
    this.run = new StackRun(scene, 'app', APP_URN);
    for (const { name, address } of scene.simulation.machines) {
      scene.run.checked.addNode(address, { name, connection: { host: name, privateKey: 'a key' } });
    }
  }

  static async start(): Promise<VolumeScene> {
    return new VolumeScene(await Scene.start());
  }

  readonly onManager: RunOnManager = (work) =>
    this.scene.run.access.onManager(this.scene.swarm, this.scene.context, work);

  get volumeSwarm(): VolumeSwarm {
    const { run, swarm, context } = this.scene;
    const machines = [...run.checked.nodesSoFar].map(([address, machine]) => ({ ...machine, address }));
    return new VolumeSwarm(run.access, machines, swarm.managers, context, new Agreements('test', process.env));
  }

  up(volumes?: VolumePolicies, more: PropertyMap = {}): Promise<string[]> {
    return this.run.up(JSON.stringify({ services: this.services, volumes: this.volumes }), { volumes, ...more });
  }

  /** Leaves the stack as 0.5.0 has deployed it without a policy: with neither pins nor their labels. */
  async unpin(): Promise<void> {
    const { services, nodes } = await this.look();
    for (const { Spec } of services)
      changeByHand(this.scene, Spec.Name, (spec) => Object.assign(spec, withDisposable(withoutPin(spec), [])));
    const labels = nodes.flatMap(({ Spec }) => Object.keys(Spec.Labels ?? {})).filter(isVolumeLabel);
    await labelNodes(this.onManager, new Map(labels.map((label) => [label, []])), this.scene.context);
    this.run.rewriteOutputs(({ format: _format, deployed, ...outputs }) => ({
      ...outputs,
      deployed: mapValues(deployed as Record<string, PropertyMap>, ({ pinned: _pinned, ...print }) => print),
    }));
  }

  /** Deploys the three managers and these workers. @returns the errors */
  async setWorkers(workers: Record<string, Partial<SimulatedNode>>): Promise<string> {
    const managers = this.scene.swarm.managers.map(({ name }): [string, SimulatedNode] => [name, { role: 'manager' }]);
    const others = Object.entries(workers).map(([name, node]): [string, SimulatedNode] => [
      name,
      { role: 'worker', ...node },
    ]);
    return (await this.scene.nodes.up(new Map([...managers, ...others]))).map(String).join('\n');
  }

  look(): Promise<SwarmSnapshot> {
    return readSwarm(this.onManager, this.scene.context);
  }

  async status(): Promise<string> {
    return healthText('test', healthOf(await this.look(), { name: 'test' }));
  }

  /** Returns the running tasks of a service. */
  tasks(service = 'db'): ApiTask[] {
    const { ID } = this.scene.service(`app_${service}`);
    return this.scene.simulation.swarm.workload
      .list()
      .filter(({ ServiceID, Status }) => ServiceID === ID && Status.State === 'running');
  }

  /** Returns the machine of each running task. */
  runsOn(service = 'db'): string[] {
    return this.tasks(service)
      .map(({ NodeID = '' }) => this.scene.simulation.swarm.find(NodeID).hostname)
      .sort();
  }

  /** Returns the machines that have a volume. */
  copies(volume = 'app_data'): string[] {
    return this.scene.simulation.machines.filter(({ volumes }) => volumes.has(volume)).map(({ name }) => name);
  }

  idOf(machine: string): string {
    return this.scene.simulation.machine(machine).membership?.member.id ?? '';
  }
}
