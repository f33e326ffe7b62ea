/** Lab machines that a test creates and deletes itself, for environments with existing machines. */
import { lab, labKeyFile, machineSettings, machineUp, Shell, type LabMachine } from '../lab';
import { ownLabAddress } from './addresses';

/** Contents of a new machine's disk, see lab/README.md. */
type Base = 'debian' | 'docker' | 'newest' | 'board' | 'debian12' | 'ubuntu';

export interface MachineOptions {
  /** Default: `newest`. */
  base?: Base;
  /** The ports besides SSH that this computer reaches, at the machines' `forward`. */
  ports?: number[];
  /** Of each machine, in MiB. Default: 768. */
  memory?: number;
  /** Size of an additional, empty disk in MiB. Default: none. */
  dataDisk?: number;
  /** True for addresses that count as public. The lab still has no route out. Default: false. */
  isPublic?: boolean;
  /** Tells the labs of one test file apart. */
  purpose?: string;
}

/** Reserved for documentation (RFC 5737). Labs can share it, as each has a network namespace. */
const PUBLIC_SUBNET = '198.51.100';

/** Adds the user `deploy`, with the key of root, and sudo without a password. */
export const ADD_SUDO_USER = `apt-get install -qq --no-install-recommends -y sudo >/dev/null 2>&1
useradd --create-home --shell /bin/bash --password '*' deploy
cp -r /root/.ssh /home/deploy && chown -R deploy /home/deploy/.ssh
echo 'deploy ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/deploy`;

/** The machines of one lab, by number: node1 at .11, node2 at .12 and so on. */
export class LabMachines {
  readonly shell = new Shell();
  private readonly machines = new Map<number, LabMachine>();
  readonly name: string;
  /** First three numbers of the lab's network. */
  readonly subnet: string;
  /** First three numbers of the loopback addresses for the machines. */
  private readonly forwards: string;

  /** @param address default: that of the test file that is running */
  constructor(
    private readonly options: MachineOptions,
    address = ownLabAddress(options.purpose),
  ) {
    this.name = address.name;
    this.subnet = options.isPublic ? PUBLIC_SUBNET : address.subnet;
    this.forwards = address.subnet.replace(/^10/, '127');
  }

  /** Deletes the lab of an earlier run, and creates the network. */
  async start(): Promise<void> {
    await lab(['down'], this.settings);
    await lab(['network', 'up'], this.settings);
  }

  /** Boots machines in parallel; existing ones keep their disks. Then Docker is running on new machines that have it. */
  async boot(...numbers: number[]): Promise<void> {
    await Promise.all(numbers.map((number) => this.bootAs(this.options.base ?? 'newest', number)));
  }

  /** Boots a machine, whatever the base of the others is. @param userData for the cloud-init of `ubuntu` */
  async bootAs(base: Base, number: number, userData = ''): Promise<void> {
    const isNew = !this.machines.has(number);
    const settings = { ...this.settingsOf(number), MACHINE_BASE: base, MACHINE_USER_DATA: userData };
    this.machines.set(number, await machineUp(settings));
    if (isNew && ['docker', 'newest'].includes(base)) await this.run(number, 'systemctl start docker');
  }

  /** Simulates a power cut. */
  async off(number: number): Promise<void> {
    await lab(['machine', 'off'], this.settingsOf(number));
    this.shell.renew();
  }

  /** Simulates a disconnected network cable. */
  async disconnect(number: number): Promise<void> {
    await lab(['machine', 'disconnect'], this.settingsOf(number));
  }

  async connect(number: number): Promise<void> {
    await lab(['machine', 'connect'], this.settingsOf(number));
  }

  /**
   * Replaces a machine by one with the same name and address, but a new disk and host key. It is outside of any swarm.
   */
  async recreate(number: number): Promise<void> {
    await this.delete(number);
    await this.boot(number);
  }

  /** Deletes a machine with its disk. */
  async delete(number: number): Promise<void> {
    await lab(['machine', 'down'], this.settingsOf(number));
    this.machines.delete(number);
  }

  get(number: number): LabMachine {
    const machine = this.machines.get(number);
    if (!machine) throw new Error(`node${number} has not been booted`);
    return machine;
  }

  /** Returns the URL at which this computer reaches a port of a machine. */
  url(number: number, port = 80): string {
    return `http://${this.get(number).forward}:${port}/`;
  }

  /** Runs a command on a machine. @returns the lines of its standard output */
  async run(number: number, command: string): Promise<string[]> {
    return (await this.shell.run(this.get(number), command)).trim().split('\n').filter(Boolean);
  }

  async end(): Promise<void> {
    await this.shell.close();
    await lab(['down'], this.settings);
  }

  /** Returns an entry for `nodes` in an environment file. */
  node(number: number, role: 'manager' | 'worker', more: object = {}): object {
    const { name, address, forward, hostKey } = this.get(number);
    return { name, role, address, host: forward, hostKey, ...more };
  }

  private get settings(): Record<string, string> {
    return { LAB: this.name, LAB_SUBNET: this.subnet };
  }

  private settingsOf(number: number): Record<string, string> {
    const { ports = [], memory = 768, dataDisk } = this.options;
    return {
      ...this.settings,
      ...machineSettings(`node${number}`, `${this.subnet}.${10 + number}`),
      MACHINE_FORWARD: `${this.forwards}.${10 + number}`,
      MACHINE_PORTS: [22, ...ports].join(' '),
      MACHINE_MEMORY: String(memory),
      MACHINE_DATA_DISK: String(dataDisk ?? ''),
    };
  }
}

/** Returns the value of `swarm:environment` for such machines. */
export function existingEnvironment(nodes: object[], more: object = {}): object {
  return {
    machines: { kind: 'existing' },
    ssh: { privateKeyFile: labKeyFile },
    engine: { daemon: { 'insecure-registries': ['registry.lab:5000'] } },
    nodes,
    ...more,
  };
}
