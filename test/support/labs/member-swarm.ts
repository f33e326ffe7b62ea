/** A swarm of lab machines whose nodes change, with functions that compare it with the environment file. */
import { type ImportResource } from '@pulumi/pulumi/automation';
import { Environment, succeed, type RunOptions } from '../environment';
import { type Outcome } from '../pulumi/outcome';
import { existingEnvironment, type LabMachines } from '../existing';

export type Role = 'manager' | 'worker';

/** The environment file contains the nodes in `wanted` and the stack `web`. */
export class MemberSwarm {
  labels: Record<number, Record<string, string>> = {};
  replicas = 2;
  /** Value of `membership` in the environment file. */
  membership: object = {};
  private readonly environments: Environment[] = [];

  /** @param wanted roles of the nodes, by number of the machine */
  constructor(
    readonly machines: LabMachines,
    public wanted: Record<number, Role>,
  ) {}

  /** The environment that was created last. */
  get environment(): Environment {
    const last = this.environments.at(-1);
    if (!last) throw new Error('there is no environment yet');
    return last;
  }

  async create(name: string): Promise<void> {
    this.environments.push(await Environment.create(name, this.config()));
  }

  /** @param more additional keys of single nodes, by number */
  config(more: Record<number, object> = {}): object {
    const nodes = Object.entries(this.wanted).map(([key, role]) => {
      const number = Number(key);
      return this.machines.node(number, role, { labels: this.labels[number] ?? {}, ...more[number] });
    });
    const variables = { REPLICAS: String(this.replicas) };
    const stacks = { web: { compose: 'test/support/compose/web.yaml', variables } };
    return existingEnvironment(nodes, { stacks, membership: this.membership });
  }

  configure(): void {
    this.environment.configure(this.config());
  }

  /** Changes the environment file and runs `pulumi up`. @throws Error if that fails */
  async up(wanted = this.wanted, options: RunOptions = {}): Promise<Outcome> {
    this.wanted = wanted;
    this.configure();
    return succeed(await this.environment.up(options));
  }

  /** Returns the nodes, such as `node1 manager Ready Active`. @param from number of a manager */
  async members(from: number): Promise<string[]> {
    const format = '{{.Hostname}} {{if .ManagerStatus}}manager{{else}}worker{{end}} {{.Status}} {{.Availability}}';
    return (await this.machines.run(from, `docker node ls --format '${format}'`)).sort();
  }

  /** Checks that the swarm has exactly the wanted nodes. */
  async expectMembers(from: number, availability = { manager: 'Active', worker: 'Active' }): Promise<void> {
    const list = Object.entries(this.wanted).map(
      ([number, role]) => `node${number} ${role} Ready ${availability[role]}`,
    );
    // For a new leader, nodes are Unknown until they have contacted it.
    const wait = 'while docker node ls | grep -q Unknown; do sleep 0.5; done';
    await this.machines.run(from, `timeout 30 sh -c "${wait}"`);
    expect(await this.members(from)).toEqual(list.sort());
  }

  /** Waits until all services have all their replicas. */
  async expectReplicas(from: number): Promise<void> {
    const short = `docker service ls --format '{{.Replicas}}' | grep -qvxE '([0-9]+)/\\1'`;
    await this.machines.run(from, `timeout 60 sh -c "while ${short}; do sleep 0.5; done"`);
  }

  async nodeId(from: number, number: number): Promise<string> {
    return (await this.machines.run(from, `docker node inspect node${number} --format '{{.ID}}'`)).join();
  }

  async labelsOf(from: number, number: number): Promise<unknown> {
    const lines = await this.machines.run(from, `docker node inspect node${number} --format '{{json .Spec.Labels}}'`);
    return JSON.parse(lines.join());
  }

  /** Returns all changes of availability, such as `node4 drain active`. @param since Unix time in seconds */
  async availabilityChanges(since: number, managers: number[]): Promise<string[]> {
    const attributes = ['name', 'availability.old', 'availability.new'].map(
      (key) => `{{index .Actor.Attributes "${key}"}}`,
    );
    const events = `docker events --since ${since} --until $(date +%s) --filter type=node --format '${attributes.join(' ')}'`;
    return (await Promise.all(managers.map((number) => this.machines.run(number, events)))).flat();
  }

  /** Counts the managers repeatedly. @returns a function that stops this and returns the smallest number */
  watchManagers(from: number): { stop: () => Promise<number> } {
    const done = new AbortController();
    const watch = (async (): Promise<number> => {
      let fewest = Infinity;
      while (!done.signal.aborted) {
        const [count] = await this.machines.run(from, 'docker node ls --filter role=manager -q | wc -l');
        fewest = Math.min(fewest, Number(count));
      }
      return fewest;
    })();
    return {
      stop: () => {
        done.abort();
        return watch;
      },
    };
  }

  /** Returns all resources of the swarm for `pulumi import`. @param from number of a manager */
  async importList(environment: string, from: number): Promise<ImportResource[]> {
    const clusterId = (await this.machines.run(from, "docker info --format '{{.Swarm.Cluster.ID}}'")).join();
    const component = (type: string, name: string, logicalName: string): ImportResource => ({
      type,
      name,
      logicalName,
      component: true,
    });
    const nodes = await Promise.all(
      Object.keys(this.wanted).map(async (number): Promise<ImportResource> => {
        const id = await this.nodeId(from, Number(number));
        return { type: 'swarm:index:Node', name: `node${number}`, id, parent: 'parent' };
      }),
    );
    return [
      component('swarm:swarm:Swarm', 'parent', environment),
      { type: 'swarm:index:Cluster', name: environment, id: clusterId, parent: 'parent' },
      ...nodes,
      component('swarm:stacks:ComposeStack', 'web-parent', 'web'),
      { type: 'swarm:index:Stack', name: 'web', id: 'web', parent: 'web-parent' },
    ];
  }

  async end(): Promise<void> {
    await this.machines.end();
    for (const environment of this.environments) environment.forget();
  }
}
