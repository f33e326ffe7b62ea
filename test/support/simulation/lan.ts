/** Makes simulated machines reachable over SSH, each at its own loopback address. */
import { type ParsedKey, utils } from 'ssh2';
import { generateKey, type KeyPair } from '../../unit/ssh/server';
import { type Connection } from '../../../core/ssh/connection';
import { type SimulatedMachine } from './machines/machine';
import { type Simulation } from './simulation';
import { MachineSshServer } from './machines/ssh-server';
import { needs } from '../needs';

// macOS has no loopback address but 127.0.0.1.
needs('linux');

/** A machine, with the keys of a node in an environment file, but without its role. */
export interface ReachableMachine {
  name: string;
  /** Advertise address. */
  address: string;
  host: string;
  port: number;
  hostKey: string;
}

export class Lan {
  readonly machines: ReachableMachine[] = [];
  /** Set to true before {@link connect} to give all machines the port of the first. */
  hasOnePort = false;
  /** Returns the loopback address for an advertise address. May be replaced before {@link connect}. */
  hostOf = (address: string): string => address.replace(/^\d+/, '127');
  private readonly servers = new Map<string, MachineSshServer>();

  /** @param clientKey for logging in to all machines. Default: a new one */
  constructor(
    private readonly simulation: Simulation,
    readonly clientKey: KeyPair = generateKey(),
  ) {}

  /**
   * Makes all machines of the simulation reachable, including new ones.
   * @param hostKeys by name of the machine. Default: new ones
   */
  async connect(hostKeys: Readonly<Record<string, KeyPair | undefined>> = {}): Promise<this> {
    const missing = this.simulation.machines.filter(({ name }) => !this.servers.has(name));
    for (const machine of missing)
      this.machines.push(
        await this.serve(machine, hostKeys[machine.name], this.hasOnePort ? this.machines[0]?.port : undefined),
      );
    return this;
  }

  /** Returns the connection for logging in to a machine. */
  connection(name: string): Connection {
    const machine = this.machines.find((other) => other.name === name);
    if (!machine) throw new RangeError(`${name} is not reachable`);
    const { host, port, hostKey } = machine;
    return { host, port, hostKey, user: 'root', privateKey: this.clientKey.private };
  }

  /** Total number of TCP connections to all machines so far. */
  get accepted(): number {
    return [...this.servers.values()].reduce((sum, { accepted }) => sum + accepted, 0);
  }

  /** Number of TCP connections to one machine so far. */
  acceptedBy(name: string): number {
    return this.servers.get(name)?.accepted ?? 0;
  }

  async close(): Promise<void> {
    await Promise.all([...this.servers.values()].map((server) => server.stop()));
  }

  /** Gives a machine another host key, like a new operating system. */
  async reinstall(name: string): Promise<void> {
    const at = this.machines.findIndex((machine) => machine.name === name);
    await this.servers.get(name)?.stop();
    this.machines[at] = await this.serve(this.simulation.machine(name), generateKey(), this.machines[at]?.port);
  }

  private async serve(machine: SimulatedMachine, key = generateKey(), wanted?: number): Promise<ReachableMachine> {
    const allowed = utils.parseKey(this.clientKey.public) as ParsedKey;
    const engine = this.simulation.engine(machine);
    const server = new MachineSshServer(machine, engine, this.simulation.faults, key, allowed);
    this.servers.set(machine.name, server);
    const host = this.hostOf(machine.address);
    const port = await server.start(host, wanted);
    return { name: machine.name, address: machine.address, host, port, hostKey: key.public.trim() };
  }
}
