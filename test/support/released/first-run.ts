/** What the first run of this version does to a swarm of simulated machines that a release has set up. */
import { BEFORE_0_2, hostConversion, readReleased, type SimulatedEnvironment, upgradeChanges } from './fixtures';
import { ReleasedMachines } from './machines';

export class FirstRun {
  readonly released: SimulatedEnvironment;
  readonly machines: ReleasedMachines;
  /** All changes of the run, sorted. */
  readonly changes: string[];
  /** Those that convert the hosts, update the backups, and create port filters. */
  readonly conversion: string[];
  readonly backups: string[];
  readonly filters: string[];
  /** Names of the nodes that get a port filter. */
  private readonly filtered: string[];

  /** @param name of the environment in the folder of the release */
  constructor(
    private readonly release: string,
    private readonly name: string,
  ) {
    this.released = readReleased(release, name);
    const { config, state } = this.released;
    this.machines = new ReleasedMachines(`e2e-${name}`, this.released);
    this.conversion = hostConversion(state);
    // Their firewall has rules with `from`, which now hold for published ports too.
    this.filtered = ['host-settings', 'combined'].includes(name) ? config.nodes.map((node) => node.name) : [];
    this.filters = this.filtered.map((node) => `create swarm:index:PortFilter ${node}`);
    this.changes = [...upgradeChanges(release, state), ...this.filters]
      // The hosts of a named environment get its prefix.
      .map((change) => (name === 'home' ? change.replace(':Backup ', ':Backup home-') : change))
      .sort();
    this.backups = this.changes.filter((change) => change.includes(':Backup '));
  }

  async close(): Promise<void> {
    await this.machines.close();
    expect(this.machines.simulation.record.violations).toEqual([]);
  }

  expectUntouchedMachines(): void {
    const { released, name, filtered, backups } = this;
    // Since 1764206, a service is pinned to the node with its volume if that is backed up.
    const pinned = name === 'combined' ? ['data_database'] : [];
    // The only restarts that the changelog names.
    const isOld = BEFORE_0_2.includes(this.release);
    const proxy = isOld && 'https' in released.config ? ['https_check', 'https_tls-proxy'] : [];
    const { simulation, changed } = this.machines;
    const updated = [...simulation.swarm.workload.services.values()].filter(({ ID, Version }) => {
      return released.swarm.services.find((service) => service.ID === ID)?.Version.Index !== Version.Index;
    });
    expect(updated.map(({ Spec }) => Spec.Name)).toEqual([...pinned, ...proxy]);
    // A pin takes labels of the node and a constraint of the service.
    expect([...new Set(simulation.record.steps)]).toEqual(pinned.map(() => 'label n5'));
    // The only changes are the owner's mark, the record of a stack with data, and two scripts for each port filter or backup.
    const records = ['applications', 'ledger'].includes(name) ? 1 : 0;
    if (updated.length === 0)
      expect(changed).toHaveLength((isOld ? 1 : 0) + records + 2 * (filtered.length + backups.length));
    const owner = expect.stringMatching(`/e2e-${name}$`) as string;
    const Labels = { ...released.swarm.swarm.Spec.Labels, 'pulumi-swarm.owner': owner };
    expect(simulation.swarm.spec).toEqual({ ...released.swarm.swarm.Spec, Labels });
    const tasks = simulation.swarm.workload
      .list()
      .filter(({ ServiceID }) => updated.some(({ ID, Spec }) => ID === ServiceID && pinned.includes(Spec.Name)));
    expect(tasks.map(({ DesiredState }) => DesiredState)).toEqual(pinned.map(() => 'running'));
    expect(simulation.machines.flatMap(({ partsSetUp }) => partsSetUp).sort()).toEqual([
      ...backups.map(() => 'packages'),
      ...filtered.map(() => 'publishedPorts'),
    ]);
  }
}
