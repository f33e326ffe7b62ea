/** Types of preflight: the inspected state of a machine, and the findings. */
import { type Report } from '../../errors';
import { type Firewall } from '../../hosts/firewalls';
import { type InterfaceAddress } from './advertise-address';

/** `error`: the machine can't be a node. `warning`: it can, with restrictions. `note`: only for information. */
export type Severity = 'error' | 'warning' | 'note';

/** A problem of a machine. */
export interface PreflightFinding extends Report {
  /** Name of the machine, or `node4 → node1` for a connection. */
  subject: string;
  severity: Severity;
  /** Why it matters. */
  why: string;
  /** What to do. */
  fix: string;
  /** Shell commands that do it, to be run on the machine. Default: none. */
  commands?: string;
  /** Lines that do it, for the node's entry in the environment file. Default: none. */
  settings?: readonly string[];
}

/** Settings of the environment that apply to all machines. */
export interface PreflightSettings {
  /** UDP port of overlay networks. */
  dataPathPort: number;
  /** True if the environment has encrypted overlay networks. */
  encryptedNetworks: boolean;
  /** Expected architecture of every machine in Docker's spelling (`arm64`). Default: any. */
  architecture?: string;
}

/**
 * What the environment is going to use on its machines. If only these settings change, no machine is inspected again.
 */
export interface Plans {
  /** Host names of package sources and registries, which machines must resolve. Default: none. */
  names?: readonly string[];
  /** Ports that services publish on every node, as `tcp/80`. Default: none. */
  publishedPorts?: readonly string[];
  /** Folder for Docker's data. Default: /var/lib/docker. */
  dataRoot?: string;
}

/** A port that the swarm needs, as `tcp/2377`; `esp` for the protocol of encrypted networks, which has no ports. */
export type SwarmPort = string;

/** `unknown`: the feature can only be built in, and the kernel's configuration can't be read. */
export type FeatureState = 'loaded' | 'available' | 'builtin' | 'missing' | 'unknown';

/** The inspected state of a machine. A fact is undefined if its probe has failed. */
export interface MachineState {
  kernel: string;
  /** Output of `uname -m`. */
  architecture?: string;
  /** `debian 13`, from /etc/os-release. */
  distribution: string;
  isRoot?: boolean;
  /** The installed programs among those that were checked, without their folders. */
  programs: ReadonlySet<string>;
  /** Seconds that its clock is ahead of this computer's; 0 if the difference is too small to measure. */
  clockAheadSeconds?: number;
  /** Free space in /var/lib. */
  diskFreeMegabytes?: number;
  /** Free space in the folder for Docker's data. */
  dataRootFreeMegabytes?: number;
  /** Port of its SSH server inside its own network. */
  sshPort?: number;
  addresses?: readonly InterfaceAddress[];
  /** MTU of each interface, by name. */
  mtus?: ReadonlyMap<string, number>;
  /** The active firewalls, such as ufw. */
  firewalls: readonly Firewall[];
  /** Undefined if there are no control groups. */
  controlGroups?: { version: 1 | 2; controllers: ReadonlySet<string> };
  hasNameServer: boolean;
  /** Host names that it couldn't resolve. */
  namesNotFound?: readonly string[];
  /** The program that uses a port that the swarm or a service needs: name of a process, or `kernel`. */
  portOwners?: ReadonlyMap<string, string>;
  /** Set if it has the certificate of a member of a swarm. */
  isMember?: true;
  /**
   * Set if it is in no swarm, but still has the rules of `hosts.firewall`, which admit only the nodes of its former
   * swarm.
   */
  hasStaleFirewall?: true;
  /** True if it is already a manager of a swarm. */
  managesSwarm?: boolean;
  /** The state of each kernel feature, by name of the module, or of the option if there is no module. */
  features?: ReadonlyMap<string, FeatureState>;
}

/** A machine of the environment. */
export interface MachineRole {
  name: string;
  role: 'manager' | 'worker';
}

/**
 * Returns the ports on which other members must reach a node.
 * Source: https://docs.docker.com/engine/swarm/swarm-tutorial/#open-protocols-and-ports-between-the-hosts
 */
export function swarmPorts(role: MachineRole['role'], settings: PreflightSettings): SwarmPort[] {
  return [
    ...(role === 'manager' ? ['tcp/2377'] : []),
    'tcp/7946',
    'udp/7946',
    `udp/${settings.dataPathPort}`,
    ...(settings.encryptedNetworks ? ['esp'] : []),
  ];
}

/** Returns true if Docker is installed, from any source. */
export function hasDocker({ programs }: MachineState): boolean {
  return programs.has('dockerd');
}

export function hasErrors(findings: readonly PreflightFinding[]): boolean {
  return findings.some(({ severity }) => severity === 'error');
}
