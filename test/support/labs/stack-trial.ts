/** An environment of lab machines in which a test adds, changes and removes stacks. */
import { dockerPlugin } from '../docker-plugin/find';
import { Environment, succeed } from '../environment';
import { type Outcome } from '../pulumi/outcome';
import { existingEnvironment, type LabMachines } from '../existing';
import { fetchText } from '../lab';
import { lasting } from '../reliability';
import { runningTasks, tasksOf, type ServiceTask } from './service-tasks';

/** Returns the reference of an image in the lab's registry. @param name such as `redis:7` */
export function labImage(name: string): string {
  return `registry.lab:5000/swarm/${name}`;
}

/** Entries for `stacks` in the environment file; undefined removes one. */
type Stacks = Record<string, object | undefined>;

export class StackTrial {
  /** Entries for `nodes` in the environment file. */
  nodes: object[] = [];
  private stacks: Stacks = {};
  private environment: Environment | undefined;

  /** @param images value of `images` in the environment file */
  constructor(
    readonly name: string,
    readonly machines: LabMachines,
    private readonly images: object,
  ) {}

  /** Changes stacks in the environment file and runs `pulumi up`. */
  async tryUp(changed: Stacks = {}): Promise<Outcome> {
    this.stacks = { ...this.stacks, ...changed };
    const stacks = Object.fromEntries(Object.entries(this.stacks).filter(([, stack]) => stack !== undefined));
    const settings = existingEnvironment(this.nodes, { images: this.images, stacks });
    if (this.environment) this.environment.configure(settings);
    else this.environment = await Environment.create(this.name, settings, dockerPlugin().environmentVariables);
    return this.environment.up();
  }

  /** Changes stacks in the environment file and runs `pulumi up`. @throws Error if that fails */
  async up(changed: Stacks = {}): Promise<Outcome> {
    return succeed(await this.tryUp(changed));
  }

  running(service: string): Promise<ServiceTask[]> {
    return runningTasks(this.machines, service);
  }

  /** Waits until a service has `count` running tasks: swarm may replace those of a removed node after the run. */
  async runningAgain(service: string, count: number): Promise<ServiceTask[]> {
    const short = async (): Promise<string[]> => {
      const { length } = await this.running(service);
      return length === count ? [] : [`${length} of ${count} run`];
    };
    expect(await lasting(short)).toEqual([]);
    return this.running(service);
  }

  /** Kills the container of a task, and waits until swarm has noticed. @returns the task's id */
  async killOne(service: string): Promise<string> {
    const [{ id, node } = { id: '', node: '' }] = await this.running(service);
    const container = `docker ps -q --filter label=com.docker.swarm.task.id=${id}`;
    await this.machines.run(Number(node.replace('node', '')), `docker kill $(${container})`);
    const runs = async (): Promise<string[]> =>
      (await this.running(service)).map((task) => task.id).filter((one) => one === id);
    expect(await lasting(runs)).toEqual([]);
    return id;
  }

  /** Returns the node of each completed task of a job. */
  async completed(job: string): Promise<string[]> {
    const done = (await tasksOf(this.machines, job)).filter(({ state }) => state === 'complete');
    return done.map(({ node }) => node).sort();
  }

  url(number: number, port: number): string {
    return `http://${this.machines.get(number).forward}:${port}/`;
  }

  /**
   * Returns all different answers of a URL.
   * @param many expected number of answers; four times as many requests are sent
   */
  async answers(url: string, many: number): Promise<string[]> {
    const answers = new Set<string>();
    for (let request = 0; request < 4 * many; request++) answers.add(await fetchText(url));
    return [...answers];
  }

  async end(): Promise<void> {
    await this.machines.end();
    this.environment?.forget();
  }
}
