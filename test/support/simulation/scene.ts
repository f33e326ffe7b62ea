/**
 * Deploys stacks on a simulated swarm of three managers and two workers. Its time is simulated too, see
 * simulated-time.ts.
 */
import { Agreements } from '../../../core/agreements';
import type { Overrides } from '../../../core/compose/merge/overrides';
import { parseCompose } from '../../../core/compose/parse';
import type { ApiService } from '../../../core/docker/types';
import { StepError } from '../../../core/errors';
import type { RegistryLogin } from '../../../core/registries';
import { type History, isOfHistory } from '../../../core/swarm/releases/history';
import { releaseBefore, type RollbackLimits } from '../../../core/swarm/releases/rollback';
import type { ServiceConvergence } from '../../../core/swarm/services/rollout/convergence';
import type { VolumePolicies } from '../../../core/swarm/data/volumes/local';
import type { ReleaseAccess } from '../../../operations/release/request';
import { restartServices } from '../../../operations/release/restart';
import { rollBackStack } from '../../../operations/release/rollback';
import { readHistory } from '../../../operations/release/history';
import type { OperationContext } from '../../../provider/protocol/resource';
import { deploy } from '../../../provider/resources/stack/deploy';
import { removeStack } from '../../../provider/resources/stack/remove';
import { assertDeployable } from '../../../provider/resources/stack/deployable';
import { dataAccess } from '../../../provider/run/node-access';
import { Run } from '../../../provider/run/run';
import { StoredState } from '../../../provider/run/stored-state';
import { modelOf } from '../../unit/core/compose/fixtures/read';
import { Deployment, MemoryAccess } from './in-process';
import { QUICK } from './pace';
import { Simulation } from './simulation';
import { stackOf } from '../../../core/swarm/specs';

const MANAGERS = ['n1', 'n2', 'n3'];

function emptyState(): StoredState {
  return new StoredState(() => Promise.resolve([]));
}

/** A simulated swarm and its stacks. */
export class Scene {
  readonly simulation = new Simulation(QUICK);
  readonly nodes = new Deployment(this.simulation);
  readonly statuses: string[] = [];
  readonly warnings: string[] = [];
  /** What the resources of a run share. */
  run = new Run(new MemoryAccess(this.simulation), emptyState());
  readonly swarm = {
    managers: MANAGERS.map((name) => ({
      name,
      address: name,
      connection: { host: name, hostKey: 'a key', privateKey: 'a key' },
    })),
  };
  readonly context: OperationContext = {
    urn: 'urn',
    agreements: new Agreements('urn', process.env),
    signal: new AbortController().signal,
    status: (text) => this.statuses.push(text),
    info: () => undefined,
    warn: (text) => this.warnings.push(text),
  };

  static async start(): Promise<Scene> {
    const scene = new Scene();
    for (const machine of scene.simulation.addMachines(5)) machine.prepare();
    const names = scene.simulation.machines.map(({ name }) => name);
    const roleOf = (name: string) => ({ role: MANAGERS.includes(name) ? ('manager' as const) : ('worker' as const) });
    const refusals = await scene.nodes.up(new Map(names.map((name) => [name, roleOf(name)])));
    expect(refusals).toEqual([]);
    return scene;
  }

  beginRun(): void {
    this.run = new Run(new MemoryAccess(this.simulation), emptyState());
  }

  async deploy(
    text: string,
    { name = 'app', previous = '', limitSeconds = 300, logins = {}, overrides, volumes, ...contents }: Traits = {},
  ): Promise<object> {
    const { configs = {}, secrets = {} } = contents;
    const { root } = parseCompose({ text, file: 'compose.yaml' });
    const deployment = {
      ...{
        name,
        model: modelOf(text, {}, { overrides }),
        root,
        volumes,
        nameKey: 'key',
        limitSeconds,
        limits: { convergeTimeoutSeconds: limitSeconds },
        registries: logins,
      },
      ...(previous !== '' && { previous: modelOf(previous) }),
      contents: { configs, secrets },
      data: { stack: name, policies: volumes, entries: [] },
      onRecord: () => undefined,
      ...{ deployed: {}, rebalance: false },
    };
    const target = { run: this.run, swarm: this.swarm };
    await assertDeployable(deployment, target, this.context);
    return deploy(deployment, target, this.context);
  }

  get access(): ReleaseAccess {
    return dataAccess(this.run, this.swarm, this.context);
  }

  async restart(name: string, seconds = 60): Promise<ServiceConvergence | undefined> {
    const restart = {
      stack: stackOf(this.service(name).Spec),
      names: [name],
      limits: { convergeTimeoutSeconds: seconds },
    };
    return (await restartServices(restart, this.access, this.context))[0];
  }

  history(): Promise<History> {
    return this.access.onManager((manager) => readHistory(manager, 'app', this.context));
  }

  /** @param number Default: the release before @returns the number of the release */
  async rollBack(number?: number, limits: RollbackLimits = {}): Promise<number> {
    const history = await this.history();
    const to =
      number === undefined
        ? releaseBefore(history, this.services, false)
        : history.releases.find((one) => one.number === number);
    if (!to) throw new RangeError('no release');
    await rollBackStack(
      { stack: 'app', history, to, registries: {}, limits: { convergeTimeoutSeconds: 20 }, ...limits },
      this.access,
      this.context,
    );
    return to.number;
  }

  remove(name = 'app'): Promise<void> {
    return removeStack(this.run, name, this.swarm, this.context);
  }

  get services(): ApiService[] {
    return [...this.simulation.swarm.workload.services.values()];
  }

  /** Names of the configs, without those that hold releases. */
  get configs(): string[] {
    const all = [...this.simulation.swarm.objects.configs.values()];
    return all.filter((config) => !isOfHistory(config)).map(({ Spec }) => Spec.Name);
  }

  service(name: string): ApiService {
    const found = this.services.find(({ Spec }) => Spec.Name === name);
    if (!found) throw new RangeError(`there is no service ${name}`);
    return found;
  }

  /** All objects that a rejected deployment must not change. */
  get everything(): object {
    const { networks, configs, secrets } = this.simulation.swarm.objects;
    return structuredClone({ services: this.services, networks, configs, secrets });
  }
}

export interface Traits {
  name?: string;
  previous?: string;
  limitSeconds?: number;
  logins?: Record<string, RegistryLogin>;
  configs?: Record<string, string>;
  secrets?: Record<string, string>;
  overrides?: Overrides;
  volumes?: VolumePolicies;
}

/** A stack with one service that publishes a port. */
export const WEB = 'services: {web: {image: web:1, ports: ["80:80"], deploy: {replicas: 2}}}';

/** Returns the message of the expected error. */
export async function refusalOf(promise: Promise<unknown>): Promise<string> {
  const error: unknown = await promise.then(
    () => 'it was not refused',
    (reason: unknown) => reason,
  );
  if (!(error instanceof StepError)) throw error;
  return error.message;
}
