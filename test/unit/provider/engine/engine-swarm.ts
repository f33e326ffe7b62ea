/** A swarm that exists only in a test, for changes of its engines. */
import type { EngineApi } from '../../../../core/docker/engine-api';
import { ApiError } from '../../../../core/docker/engine-client';
import type { ApiInfo, ApiNode, ApiSwarm, ApiTask, NodeSpec } from '../../../../core/docker/types';
import type { Access, LiveManager } from '../../../../operations/access/access';
import { withDefaultLimits, type Limits } from '../../../../operations/access/limits';
import { Mutexes } from '../../../../operations/access/mutex';
import { withManagersMutex } from '../../../../operations/access/nodes';
import { type EngineChange, EngineUpdater } from '../../../../operations/update/engine-updater';
import { RollingUpdate } from '../../../../operations/update/rolling-update';
import { aNode, aService, aTask, type NodeTraits } from '../../core/swarm/builders';

const web = aService({ name: 'web', mode: { Replicated: { Replicas: 2 } } });

/** On the clock of the test. */
export const pass = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds));

/** A swarm as its managers show it. What was drained moves at once, to a node that takes tasks. */
export class FakeSwarm {
  readonly nodes: ApiNode[];
  tasks: ApiTask[];
  readonly steps: string[] = [];
  readonly warnings: string[] = [];
  autolock = false;
  /** False while the managers elect another leader: they answer, but not about nodes. */
  hasLeader = true;
  state: ApiInfo['Swarm']['LocalNodeState'] = 'active';
  private readonly access: Access;
  private readonly roll: EngineUpdater;

  constructor(nodes: NodeTraits[], ...placed: string[]) {
    this.nodes = nodes.map(aNode);
    this.tasks = placed.map((node, index) => aTask(web, { node, slot: index + 1 }));
    const onManager = <T>(_managers: unknown, _context: unknown, work: (manager: LiveManager) => Promise<T>) =>
      work(this.manager());
    const liveManager = () => Promise.resolve(this.manager());
    const access = { onManager, liveManager, connect: this.connect.bind(this), mutexes: new Mutexes() };
    this.access = access as unknown as Access;
    this.roll = new EngineUpdater(this.access, new RollingUpdate());
  }

  /** Another resource of the same run makes a manager a worker, which takes a while. */
  async demote(name: string, milliseconds: number): Promise<void> {
    await withManagersMutex(this.access, { clusterId: 'its id' }, this.context, async () => {
      await pass(milliseconds);
      this.find(`id-${name}`).ManagerStatus = undefined;
      this.steps.push(`${name} demoted`);
    });
  }

  /** Changes the engine of a machine; the steps say when. */
  async change(name: string, more: Partial<EngineChange> = {}, limits: Partial<Limits> = {}): Promise<void> {
    await this.roll.change(
      {
        machine: { name, connection: { host: name } },
        managers: [{ name, address: '10.0.0.1', connection: { host: name } }],
        limits: withDefaultLimits(limits),
        isRunning: true,
        prepare: () => Promise.resolve(void this.steps.push('prepare')),
        change: () => Promise.resolve(void this.steps.push('change')),
        ...more,
      },
      this.context,
    );
  }

  setState(name: string, state: ApiNode['Status']['State']): void {
    this.find(`id-${name}`).Status.State = state;
  }

  specOf(name: string): NodeSpec {
    return this.find(`id-${name}`).Spec;
  }

  private readonly context = {
    urn: 'urn',
    signal: new AbortController().signal,
    status: () => undefined,
    info: () => undefined,
    warn: (line: string) => void this.warnings.push(line),
  };

  private find(id: string): ApiNode {
    const node = this.nodes.find(({ ID }) => ID === id);
    if (!node) throw new Error(`there is no node ${id}`);
    return node;
  }

  private swarm(): ApiSwarm {
    return { ID: 'its id', Spec: { EncryptionConfig: { AutoLockManagers: this.autolock } } } as ApiSwarm;
  }

  private manager(): LiveManager {
    return {
      name: 'manager',
      api: this.api(''),
      ssh: { run: () => Promise.resolve('') },
      swarm: this.swarm(),
    } as unknown as LiveManager;
  }

  private connect({ name }: { name: string }): Promise<unknown> {
    // The only command is a restart of Docker, after which the node registers again.
    const exec = () => {
      this.steps.push(`${name} restarted`);
      this.setState(name, 'ready');
      return Promise.resolve({ code: 0 });
    };
    return Promise.resolve({ name, api: this.api(`id-${name}`), ssh: { exec } });
  }

  private api(own: string): EngineApi {
    const api: Partial<EngineApi> = {
      info: () => Promise.resolve({ Swarm: { NodeID: own, Error: '', LocalNodeState: this.state } } as ApiInfo),
      nodes: () =>
        this.hasLeader
          ? Promise.resolve([...this.nodes])
          : Promise.reject(new ApiError('manager', 'listing the nodes', 503, 'The swarm does not have a leader.')),
      node: (id) => Promise.resolve(this.find(id)),
      networks: () => Promise.resolve([]),
      services: () => Promise.resolve([web]),
      tasks: () => Promise.resolve([...this.tasks]),
      nodeUpdate: (id, _version, spec) => {
        this.update(this.find(id), spec);
        return Promise.resolve();
      },
      swarmInspect: () => Promise.resolve(this.swarm()),
      swarmUnlockKey: () => Promise.resolve('the key'),
      swarmUnlock: (key) => {
        this.steps.push(`unlock with ${key}`);
        this.state = 'active';
        return Promise.resolve();
      },
    };
    return api as EngineApi;
  }

  private update(node: ApiNode, spec: NodeSpec): void {
    const isPromoted = spec.Role === 'manager' && !node.ManagerStatus;
    this.steps.push(`${node.Description.Hostname} ${isPromoted ? 'promoted' : spec.Availability}`);
    if (isPromoted) node.ManagerStatus = { Reachability: 'reachable', Addr: '10.0.0.1:2377' };
    node.Spec = spec;
    const other = this.nodes.find(({ Spec }) => Spec.Availability === 'active');
    this.tasks = this.tasks.map((task) => {
      const home = this.nodes.find(({ ID }) => ID === task.NodeID);
      if (task.NodeID !== undefined && home?.Spec.Availability !== 'drain') return task;
      if (other) return { ...task, NodeID: other.ID, Status: { ...task.Status, State: 'running' } };
      return { ...task, NodeID: undefined, Status: { ...task.Status, State: 'pending', Err: 'no suitable node' } };
    });
  }
}
