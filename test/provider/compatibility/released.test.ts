/** Swarms of simulated machines that released versions set up (test/released): this version takes them over. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiService } from '../../../core/docker/types';
import {
  BEFORE_0_2,
  hostConversion,
  readReleased,
  releasedEnvironments,
  type SimulatedEnvironment,
  upgradeChanges,
} from '../../support/released/fixtures';
import { ReleasedMachines } from '../../support/released/machines';
import { realChanges } from '../../support/released/project';
import { QUICK } from '../../support/simulation/pace';

describe.each(releasedEnvironments())('the state that %s wrote for its environment %s', (release, name) => {
  const released = readReleased(release, name);
  const { nodes } = released.config;
  const conversion = hostConversion(released.state);
  // Since 1764206, a service is pinned to the node with its volume if that is backed up.
  const pinned = name === 'combined' ? ['data_database'] : [];
  // Their firewall has rules with `from`, which now hold for published ports too.
  const filtered = ['host-settings', 'combined'].includes(name) ? nodes.map((node) => node.name) : [];
  const filters = filtered.map((node) => `create swarm:index:PortFilter ${node}`);
  // The only restarts that the changelog names.
  const isOld = BEFORE_0_2.includes(release);
  const proxy = isOld && 'https' in released.config ? ['https_check', 'https_tls-proxy'] : [];
  const firstChanges = [...upgradeChanges(release, released.state), ...filters]
    // The hosts of a named environment get its prefix.
    .map((change) => (name === 'home' ? change.replace(':Backup ', ':Backup home-') : change))
    .sort();
  const backups = firstChanges.filter((change) => change.includes(':Backup '));
  const worker = nodes.find(({ role }) => role === 'worker')?.name;
  let machines: ReleasedMachines;

  const members = (): Record<string, string> =>
    Object.fromEntries(machines.simulation.swarm.members.map(({ machine, id }) => [machine.name, id]));
  const expectUntouchedMachines = (): void => {
    const { simulation, changed } = machines;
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
  };

  beforeEach(async () => {
    machines = new ReleasedMachines(`e2e-${name}`, released);
    await machines.open();
  });
  afterEach(async () => {
    await machines.close();
    expect(machines.simulation.record.violations).toEqual([]);
  });

  it('is taken over by up without a restart or a new set-up, even if a machine is off', async () => {
    const { project, simulation } = machines;
    simulation.machine('n3').setPower('off');
    // As long as the swarm takes the node for ready, a service isn't pinned without a look at its volumes.
    simulation.swarm.settle();
    await sleep(QUICK.down);
    const first = await project.run('up');
    expect(realChanges(first)).toEqual(firstChanges);
    simulation.machine('n3').setPower('on');
    if (conversion.length > 0) {
      expect(first.text).toMatch(/warning: n3: connecting over SSH failed: .*\n.*\n? *the next run checks its host/);
    }
    const unchecked = [...backups, ...conversion, ...filters].filter((change) =>
      /^(create swarm:index:(Host|PortFilter) |update swarm:index:Backup (\S+-)?)n3/.test(change),
    );
    if (unchecked.length > 0) {
      expect((await project.run('up')).changes).toEqual(unchecked.map((change) => change.replace('create', 'update')));
    }
    expect((await project.run('up', '--refresh')).changes).toEqual([]);
    expectUntouchedMachines();
  });

  it('loses no resource in a refresh as the first command, and is then taken over by up', async () => {
    const { project } = machines;
    const before = urnsOf(await project.state());
    const { text } = await project.run('refresh');
    expect(text).not.toMatch(/warning|error/);
    expect(urnsOf(await project.state())).toEqual(before);
    expect(realChanges(await project.run('up'))).toEqual(firstChanges);
    expectUntouchedMachines();
  });

  // Managers alone add nothing to these cases.
  if (worker === undefined) return;

  // In 1764206, `home` is a named environment, whose resources also get other names.
  if (release === '1764206') {
    it('is taken over after a first up that has moved only a part of its resources', async () => {
      const { config, project } = machines;
      await machines.configure({ ...config, machines: { kind: 'existing', architecture: 'arm64' } });
      await expect(project.run('up')).rejects.toThrow('preflight found');
      // Pulumi excludes no resource that changes its provider, as those of a named environment do.
      if (name !== 'home') await project.run('up', '--exclude', '**Preflight::*', '--exclude-dependents');
      await machines.configure(config);
      expect(realChanges(await project.run('up'))).toEqual(firstChanges);
      expectUntouchedMachines();
    });
  }

  it('has every node leave the swarm in a destroy as the first command', async () => {
    await machines.project.run('destroy');
    expect(machines.simulation.machines.filter(({ membership }) => membership).map(({ name }) => name)).toEqual([]);
    expect(urnsOf(await machines.project.state())).toEqual([]);
  });

  it('loses only the removed worker in a first up that also renames a node, which keeps its backups', async () => {
    const { config, project, simulation } = machines;
    const { [worker]: _removed, ...staying } = members();
    const rest = config.nodes.filter((node) => node.name !== worker);
    const renamed = rest.at(-1)?.name ?? '';
    const newNodes = rest.map((node) => (node.name === renamed ? { ...node, name: 'renamed' } : node));
    await machines.configure({ ...config, nodes: newNodes });
    const changes = realChanges(await project.run('up')).filter(
      (change) => ![...conversion, ...filters].includes(change),
    );

    expect(members()).toEqual(staying);
    expect(simulation.machine(worker).membership).toBeUndefined();
    expect(simulation.machine(renamed).hostname).toBe('renamed');
    const unscheduled = simulation.machines.filter(({ areBackupsEnded }) => areBackupsEnded).map(({ name }) => name);
    expect(unscheduled).toEqual('backup' in config ? [worker] : []);
    // Labels record which node has a volume.
    const others = simulation.record.steps.filter(
      (step) => !step.includes(` ${worker}`) && step !== `label ${renamed}`,
    );
    expect(others).toEqual([]);
    // The preflight, and the hosts that list the members, are updated.
    const concerned = new RegExp(`^update |[ -](${worker}|${renamed}|renamed)(-members|/store\\.web)?$`);
    expect(changes.filter((change) => !concerned.test(change))).toEqual([]);
  });
});

describe('the stack that a5065711 has built and released three times behind closed ports', () => {
  const released = readReleased('a5065711', 'store');
  let machines: ReleasedMachines;

  const command = async (...words: string[]): Promise<string> => machines.project.command(...words);
  const image = (): string | undefined =>
    [...machines.simulation.swarm.workload.services.values()].find(({ Spec }) => Spec.Name === 'store_web')?.Spec
      .TaskTemplate.ContainerSpec?.Image;
  const onMachines = (): object[] =>
    machines.simulation.machines.map(({ settings, images }) => ({ settings, images: [...images] }));
  const recorded = released.swarm.machines.map(({ settings, images }) => ({ settings, images }));
  const built = recorded[0]?.images ?? [];

  beforeEach(async () => {
    machines = new ReleasedMachines('e2e-store', released);
    await machines.open();
  });
  afterEach(() => machines.close());

  it('returns to its first release, with the image and the rules that the machines have', async () => {
    expect([built.length, image()]).toEqual([3, built[2]]);
    expect(recorded[0]?.settings).toHaveProperty('publishedPorts');
    expect(await command('rollback', 'e2e-store', 'store', '--to', '1')).toMatch(/^3 \(current\) .*\n2 .*\n1 /m);
    expect([image(), onMachines()]).toEqual([built[0], recorded]);
  });

  it('gets a fourth release, which adds to the list', async () => {
    const { config, project, simulation } = machines;
    const { store } = config.stacks as { store: object };
    await machines.configure({ ...config, stacks: { store: { ...store, variables: { VERSION: '4' } } } });
    await project.run('up');
    expect(built).not.toContain(image());
    expect(onMachines()).toEqual(recorded.map(({ settings }) => ({ settings, images: [...built, image()] })));
    expect(simulation.record.violations).toEqual([]);
    expect(await command('rollback', 'e2e-store', 'store', '--list')).toMatch(/^4 \(current\) .*\n3 .*\n2 .*\n1 /m);
  });
});

describe('the database that 0f8d9b6f has pinned to its volume and released three times', () => {
  const released = readReleased('0f8d9b6f', 'ledger');
  let machines: ReleasedMachines;

  const databaseIn = (services: Iterable<ApiService>): ApiService['Spec']['TaskTemplate'] | undefined =>
    [...services].find(({ Spec }) => Spec.Name === 'ledger_database')?.Spec.TaskTemplate;
  const expectOnItsVolume = (version: string): void => {
    const { simulation } = machines;
    const database = databaseIn(simulation.swarm.workload.services.values());
    expect(database?.ContainerSpec?.Env).toEqual([`VERSION=${version}`]);
    expect(database?.ContainerSpec?.Mounts).toEqual(databaseIn(released.swarm.services)?.ContainerSpec?.Mounts);
    expect(database?.Placement?.Constraints).toContain(
      'node.labels.pulumi-swarm.pin.ledger_database.ledger_data==true',
    );
    // A task on another node would have created an empty volume there.
    const holders = simulation.machines.filter(({ volumes }) => volumes.has('ledger_data'));
    expect(holders.map(({ name }) => name)).toEqual(['n1']);
    expect(simulation.record.violations).toEqual([]);
  };

  beforeEach(async () => {
    machines = new ReleasedMachines('e2e-ledger', released);
    await machines.open();
    expectOnItsVolume('3');
  });
  afterEach(() => machines.close());

  it('stays on its volume in a fourth release', async () => {
    const { config, project } = machines;
    const { ledger } = config.stacks as { ledger: object };
    await machines.configure({ ...config, stacks: { ledger: { ...ledger, variables: { VERSION: '4' } } } });
    await project.run('up');
    expectOnItsVolume('4');
  });

  it('stays on its volume in a rollback as the first command', async () => {
    await machines.project.command('rollback', 'e2e-ledger', 'ledger', '--to', '1');
    expectOnItsVolume('1');
  });
});

function urnsOf({ deployment }: SimulatedEnvironment['state']): string[] {
  // The export of an empty state has no list.
  return ('resources' in deployment ? deployment.resources : []).map(({ urn }) => urn).sort();
}
