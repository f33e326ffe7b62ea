/** Runs the environment `dev` in a separate lab, and reads the state of its swarm. */
import { setTimeout as pause } from 'node:timers/promises';
import { devInLab, type EnvironmentConfig, type NodeConfig } from './e2e-config';
import { Environment, succeed } from '../environment';
import { type Outcome } from '../pulumi/outcome';
import { fetchText, lab, machineSettings, machineUp, Shell, type LabMachine } from '../lab';
import { Load } from '../probes/load';

export class DevSwarm {
  /** `swarm:environment` in the environment file. Tests can change it. */
  readonly config: EnvironmentConfig;
  /** Name of the manager on which docker commands run. */
  manager = 'node1';
  private readonly shell = new Shell();
  private readonly machines = new Map<string, LabMachine>();
  private made?: Environment;

  /** @param subnet first three numbers of the lab's network, 10.x.y */
  constructor(
    private readonly name: string,
    private readonly subnet: string,
  ) {
    this.config = devInLab(name, subnet);
  }

  get lab(): Record<string, string> {
    return { LAB: this.name, LAB_SUBNET: this.subnet };
  }

  get environment(): Environment {
    if (!this.made) throw new Error('there is no environment yet');
    return this.made;
  }

  async begin(): Promise<void> {
    await lab(['down'], this.lab);
    this.made = await Environment.create(this.name, this.config);
  }

  async end(): Promise<void> {
    await this.shell.close();
    await lab(['down'], this.lab);
    this.made?.forget();
  }

  /** Writes the environment file and runs `pulumi up`. */
  async tryUp(): Promise<Outcome> {
    this.environment.configure(this.config);
    return this.environment.up();
  }

  async up(): Promise<Outcome> {
    return succeed(await this.tryUp());
  }

  node(name: string): NodeConfig {
    const found = this.config.nodes.find((node) => node.name === name);
    if (!found) throw new RangeError(`${name} is not in the file`);
    return found;
  }

  /** Removes a node from the environment file. */
  removeNode(name: string): void {
    this.config.nodes.splice(this.config.nodes.indexOf(this.node(name)), 1);
  }

  /** Runs a command on a machine. @returns the lines of its standard output */
  async on(name: string, command: string): Promise<string[]> {
    const machine = this.machines.get(name) ?? (await this.machine(name));
    this.machines.set(name, machine);
    return (await this.shell.run(machine, command)).trim().split('\n').filter(Boolean);
  }

  /** Runs a command on all nodes. @returns the lines of their standard output, in the order of the nodes */
  async onAll(command: string): Promise<string[]> {
    return (await Promise.all(this.config.nodes.map(({ name }) => this.on(name, command)))).flat();
  }

  /** Runs a docker command on a manager. @returns the lines of its standard output */
  async docker(command: string): Promise<string[]> {
    return this.on(this.manager, `docker ${command}`);
  }

  /** Simulates a power cut. */
  async off(name: string): Promise<void> {
    await lab(['machine', 'off'], { ...this.lab, MACHINE: name });
    this.shell.renew();
  }

  /** Waits until a node is Down. This may take the election of a leader, which then waits for six heartbeats. */
  async untilDown(name: string): Promise<void> {
    const end = Date.now() + 120_000;
    let answer = '';
    while (Date.now() < end) {
      answer = (
        await this.on(this.manager, "timeout 10 docker node ls --format '{{.Hostname}} {{.Status}}' 2>&1 || true")
      ).join('\n');
      if (answer.includes(`${name} Down`)) return;
      await pause(500);
    }
    const managers = this.config.nodes.filter((node) => node.role === 'manager' && node.name !== name);
    const logs = await Promise.all(managers.map((node) => this.lastOfEngine(node.name)));
    throw new Error([`${name} is not Down after 120 s; ${this.manager} says: ${answer}`, ...logs].join('\n'));
  }

  /** Returns the last log lines of a node's engine: five about elections, then three others. */
  private async lastOfEngine(name: string): Promise<string> {
    const command =
      'journalctl -u docker -o cat -n 400 | cut -c 1-250 | tee /tmp/log | grep raft | tail -n 5; tail -n 3 /tmp/log';
    const lines = await this.on(name, command).catch((error: unknown) => [String(error)]);
    return [`${name}:`, ...lines].join('\n  ');
  }

  /** Returns the nodes of the swarm, such as `node1 manager Ready Active`. */
  async members(): Promise<string[]> {
    const role = '{{if .ManagerStatus}}manager{{else}}worker{{end}}';
    return (await this.docker(`node ls --format '{{.Hostname}} ${role} {{.Status}} {{.Availability}}'`)).sort();
  }

  /** The nodes in the environment file, in the format of {@link members}. */
  get wanted(): string[] {
    return this.config.nodes.map(({ name, role }) => `${name} ${role} Ready Active`);
  }

  async leader(): Promise<string> {
    const list = await this.docker("node ls --format '{{.Hostname}} {{.ManagerStatus}}'");
    return list.find((line) => line.endsWith(' Leader'))?.split(' ')[0] ?? '';
  }

  /** Returns the URL of each node. @param path with a port other than 80, such as `:8080` */
  urls(path = ''): string[] {
    return this.config.nodes.map(({ address }) => `http://${address.replace(/^10/, '127')}${path}/`);
  }

  /** Sends requests until `wanted` different containers have answered. @returns their host names */
  async containers(url: string, wanted: number): Promise<Set<string>> {
    const answers = new Set<string>();
    for (let attempt = 0; attempt < 60 && answers.size < wanted; attempt++) {
      const container = /^container: (\S+)/m.exec(await fetchText(`${url}cgi-bin/lbtest`))?.[1];
      if (container) answers.add(container);
    }
    return answers;
  }

  /**
   * Runs `work` while a client sends ten requests a second to all nodes. Fails if any request fails.
   * @param path as for {@link urls}
   * @param waitBelow milliseconds that no request may reach. Default: each node gets 2 s, and then the next is asked
   */
  async answering<T>(work: () => Promise<T>, { path = '', waitBelow = Infinity } = {}): Promise<T> {
    const load = new Load(this.urls(path), 100);
    const [result] = await Promise.allSettled([work()]);
    const { requests, failures, detours, longestWait } = await load.stop();
    if (result.status === 'rejected') throw result.reason;
    process.stderr.write(
      `  ${this.name}: ${requests} requests, ${failures.length} failed, ${detours} detours, longest wait ${longestWait} ms\n`,
    );
    expect(failures).toEqual([]);
    expect(requests).toBeGreaterThan(20);
    expect(longestWait).toBeLessThan(waitBelow);
    return result.value;
  }

  private async machine(name: string): Promise<LabMachine> {
    return machineUp({ ...this.lab, ...machineSettings(name, this.node(name).address) });
  }
}
