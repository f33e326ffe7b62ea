/**
 * A simulated swarm: its nodes, Raft group and leader. There are no timers: `settle` applies all changes that are due.
 */
import { type ApiNode, type ApiSwarm, type NodeSpec, type SwarmSpec } from '../../../../core/docker/types';
import { type SimulatedMachine } from '../machines/machine';
import { Member, randomId } from './member';
import { type Pace } from '../pace';
import { precondition, Refusal } from './refusal';
import { StackObjects } from './stack-objects';
import { Workload } from './workload';

export class SimulatedSwarm {
  readonly workload: Workload;
  readonly objects: StackObjects;
  readonly unlockKey = `SWMKEY-1-${randomId()}`;
  spec: SwarmSpec;
  tokens = { Worker: newToken(), Manager: newToken() };
  leader: Member | undefined;
  /** The highest version of any object. */
  version = 10;
  /** Names of the machines on which `docker swarm init --force-new-cluster` was run. */
  readonly forced: string[] = [];
  private readonly createdAt = new Date().toISOString();
  private readonly byId = new Map<string, Member>();
  private leaderlessSince: number | undefined;
  private withoutQuorumSince: number | undefined;

  constructor(
    private readonly pace: Pace,
    private readonly fixed: Pick<ApiSwarm, 'DefaultAddrPool' | 'SubnetSize' | 'DataPathPort'>,
    spec: SwarmSpec,
    readonly id = randomId(),
  ) {
    this.workload = new Workload(pace);
    this.objects = new StackObjects(this.workload);
    this.spec = { ...DEFAULT_SPEC, ...spec };
  }

  get members(): Member[] {
    return [...this.byId.values()];
  }

  get managers(): Member[] {
    return this.members.filter(({ isManager }) => isManager);
  }

  get hasQuorum(): boolean {
    const { managers } = this;
    return managers.filter(({ isReachable }) => isReachable).length * 2 > managers.length;
  }

  /** True if at least one manager still belongs to the swarm. */
  get isAlive(): boolean {
    return this.managers.some((member) => member.machine.membership?.member === member);
  }

  /** @param id default: a new one */
  add(machine: SimulatedMachine, spec: NodeSpec, id?: string): Member {
    const member = new Member(machine, spec, this.nextVersion(), this.pace, id);
    this.byId.set(member.id, member);
    return member;
  }

  /** Adds the first node, which is manager and leader at once. */
  begin(machine: SimulatedMachine, availability: NodeSpec['Availability']): Member {
    const member = this.add(machine, { Role: 'manager', Availability: availability, Labels: {} });
    member.isManager = true;
    this.leader = member;
    return member;
  }

  /** @throws Refusal with status 404 if there is no such node */
  find(id: string): Member {
    const member = this.byId.get(id);
    if (!member) throw new Refusal(404, `node ${id} not found`);
    return member;
  }

  /**
   * Simulates `docker swarm init --force-new-cluster`. The other managers stay in the list, but aren't managers any
   * more.
   */
  forceNewCluster(member: Member): void {
    this.forced.push(member.machine.name);
    for (const other of this.managers) if (other !== member) other.expel();
    this.leader = member;
  }

  change(member: Member, spec: NodeSpec): void {
    if (member.spec.Role === 'manager' && !member.isManager && spec.Role === 'worker') {
      throw new Refusal(404, "rpc error: code = NotFound desc = can't find manager in raft memberlist");
    }
    if (member.isManager && spec.Role === 'worker') {
      if (this.managers.length === 1) throw precondition('attempting to demote the last manager of the swarm');
      if (!this.keepsQuorumWithout(member)) {
        throw precondition("can't remove member from the raft: this would result in a loss of quorum");
      }
    }
    member.change(spec, this.nextVersion());
  }

  remove(member: Member, force: boolean): void {
    if (member.isManager) {
      throw precondition(
        `node ${member.id} is a cluster manager and is a member of the raft cluster. It must be demoted to worker before removal`,
      );
    }
    if (!force && member.state === 'ready') throw precondition(`node ${member.id} is not down and can't be removed`);
    this.byId.delete(member.id);
  }

  /** Returns true if the remaining managers would have quorum. */
  keepsQuorumWithout(member: Member): boolean {
    const rest = this.managers.filter((other) => other !== member);
    return rest.filter(({ isReachable }) => isReachable).length * 2 > rest.length;
  }

  nextVersion(): number {
    return ++this.version;
  }

  /** Applies all changes that are due. */
  settle(): void {
    for (const member of this.byId.values()) member.settle();
    this.settleLeader();
    if (this.leader) this.workload.settle(this.members);
  }

  /** Skips the time until unreachable nodes are Down, and moves their tasks. A timer could end a millisecond too early. */
  noticeDownNodes(): void {
    for (const member of this.members) member.missHeartbeats();
    this.settle();
  }

  inspect(): ApiSwarm {
    return {
      ID: this.id,
      Version: { Index: this.version },
      CreatedAt: this.createdAt,
      Spec: this.spec,
      ...this.fixed,
      RootRotationInProgress: false,
      JoinTokens: this.tokens,
    };
  }

  list(): ApiNode[] {
    return this.members.map((member) => member.entry(member === this.leader));
  }

  /** @throws Refusal if the swarm has no leader */
  assertLeader(): void {
    this.settle();
    if (!this.leader) throw new Refusal(500, LEADERLESS);
  }

  /** @throws Refusal if the leader has lost quorum and not stepped down yet */
  assertQuorum(): void {
    if (this.hasQuorum) return;
    throw new Refusal(
      500,
      'rpc error: code = Unknown desc = raft: failed to process the request: node lost leader status',
    );
  }

  private settleLeader(): void {
    if (this.hasQuorum) this.withoutQuorumSince = undefined;
    else this.withoutQuorumSince ??= Date.now();
    const mayLead = this.withoutQuorumSince === undefined || Date.now() - this.withoutQuorumSince < this.pace.stepDown;
    if (mayLead && this.leader?.isReachable && this.byId.has(this.leader.id)) {
      this.leaderlessSince = undefined;
      return;
    }
    this.leader = undefined;
    if (!this.hasQuorum) {
      this.leaderlessSince = undefined;
      return;
    }
    this.leaderlessSince ??= Date.now();
    if (Date.now() - this.leaderlessSince < this.pace.election) return;
    this.leader = this.managers.find(({ isReachable }) => isReachable);
    this.leaderlessSince = undefined;
  }
}

/** Error message of a manager without a leader. */
export const LEADERLESS =
  "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online. " +
  'Make sure more than half of the managers are online.';

/** Default settings of `docker swarm init`. */
const DEFAULT_SPEC: SwarmSpec = {
  Name: 'default',
  Labels: {},
  Orchestration: { TaskHistoryRetentionLimit: 5 },
  Raft: {
    SnapshotInterval: 10000,
    KeepOldSnapshots: 0,
    LogEntriesForSlowFollowers: 500,
    ElectionTick: 10,
    HeartbeatTick: 1,
  },
  Dispatcher: { HeartbeatPeriod: 5e9 },
  CAConfig: { NodeCertExpiry: 7776e12 },
  EncryptionConfig: { AutoLockManagers: false },
  TaskDefaults: {},
};

export function newToken(): string {
  return `SWMTKN-1-${randomId()}${randomId()}-${randomId()}`;
}
