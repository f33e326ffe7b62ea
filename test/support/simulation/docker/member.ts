/** A node of a simulated swarm: its entry in the list of nodes, and the state of its machine for the managers. */
import { randomBytes } from 'node:crypto';
import { type ApiNode, type NodeSpec } from '../../../../core/docker/types';
import { type SimulatedMachine } from '../machines/machine';
import { type Pace } from '../pace';

export class Member {
  readonly createdAt = new Date().toISOString();
  readonly hostname: string;
  /** Advertise address. */
  readonly address: string;
  /** True if the node takes part in Raft. Changes some time after the role in its spec. */
  isManager = false;
  /** Time at which the role in the spec takes effect. */
  private roleDue: number;
  private readonly readyFrom: number;
  private unreachableSince: number | undefined;

  constructor(
    readonly machine: SimulatedMachine,
    public spec: NodeSpec,
    /** Version in the Engine API, which every change increases. */
    public version: number,
    private readonly pace: Pace,
    readonly id = randomId(),
  ) {
    this.hostname = machine.hostname;
    this.address = machine.address;
    this.readyFrom = Date.now() + pace.join;
    this.roleDue = this.readyFrom;
  }

  /** True if the engine is running and reachable for the others, and still belongs to this node. */
  get isConnected(): boolean {
    return this.machine.isHeard && this.machine.membership?.member === this;
  }

  /** True if the node is a manager that currently takes part in Raft. */
  get isReachable(): boolean {
    return this.isManager && this.isConnected;
  }

  /** True if the node was promoted, but isn't a manager yet. Always false for an unreachable node. */
  get isBecomingManager(): boolean {
    return this.spec.Role === 'manager' && !this.isManager && this.isConnected;
  }

  get state(): ApiNode['Status']['State'] {
    if (this.isConnected) return Date.now() >= this.readyFrom ? 'ready' : 'unknown';
    const { unreachableSince } = this;
    return unreachableSince !== undefined && Date.now() - unreachableSince >= this.pace.down ? 'down' : 'ready';
  }

  get takesTasks(): boolean {
    return this.state === 'ready' && this.spec.Availability === 'active';
  }

  change(spec: NodeSpec, version: number): void {
    if (spec.Role !== this.spec.Role) this.roleDue = Date.now() + this.pace.role;
    this.spec = spec;
    this.version = version;
  }

  /**
   * Removes the manager after `--force-new-cluster` on another one. If its machine is running, it joins again by
   * itself.
   */
  expel(): void {
    this.isManager = false;
    this.roleDue = Date.now() + this.pace.rejoin;
  }

  /** Makes an unreachable node Down now. */
  missHeartbeats(): void {
    if (!this.isConnected) this.unreachableSince = Date.now() - this.pace.down;
  }

  /** Applies the changes since the last call. */
  settle(): void {
    if (this.isConnected) this.unreachableSince = undefined;
    else this.unreachableSince ??= Date.now();
    const wanted = this.spec.Role === 'manager';
    if (wanted === this.isManager || Date.now() < this.roleDue) return;
    // Promotion requires a reachable node, demotion doesn't.
    if (!wanted || this.isConnected) this.isManager = wanted;
  }

  entry(isLeader: boolean): ApiNode {
    return {
      ID: this.id,
      Version: { Index: this.version },
      CreatedAt: this.createdAt,
      Spec: this.spec,
      Description: {
        Hostname: this.hostname,
        Platform: { Architecture: 'x86_64', OS: 'linux' },
        Engine: { EngineVersion: this.machine.engineVersion, ...ENGINE_PLUGINS },
        ...TLS_INFO,
      },
      Status: { State: this.state, Addr: this.address },
      ...(this.isManager && {
        ManagerStatus: {
          ...(isLeader && { Leader: true }),
          Reachability: this.isReachable ? ('reachable' as const) : ('unreachable' as const),
          Addr: `${this.address}:2377`,
        },
      }),
    };
  }
}

/** Further contents of an entry, so that lists of nodes have a realistic size. */
const ENGINE_PLUGINS = {
  Plugins: [
    ...['awslogs', 'fluentd', 'gcplogs', 'gelf', 'journald', 'json-file', 'local', 'splunk', 'syslog'].map((Name) => ({
      ...{ Type: 'Log', Name },
    })),
    ...['bridge', 'host', 'ipvlan', 'macvlan', 'null', 'overlay'].map((Name) => ({ Type: 'Network', Name })),
    { Type: 'Volume', Name: 'local' },
  ],
};
const TLS_INFO = {
  Resources: { NanoCPUs: 2e9, MemoryBytes: 1e9 },
  TLSInfo: {
    TrustRoot: `-----BEGIN CERTIFICATE-----\n${'A'.repeat(500)}\n-----END CERTIFICATE-----\n`,
    CertIssuerSubject: 'MBMxETAPBgNVBAMTCHN3YXJtLWNh',
    CertIssuerPublicKey: 'M'.repeat(124),
  },
};

/** Returns an id in swarm's format: 25 lower-case letters and digits. */
export function randomId(): string {
  return BigInt(`0x${randomBytes(18).toString('hex')}`)
    .toString(36)
    .padStart(25, '0')
    .slice(-25);
}
