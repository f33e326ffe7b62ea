/** Swarms of simulated machines that versions before 0.6.0 set up (test/released): the first run isn't an ordinary `up`. */
import { FIRST_RUNS, FirstRun } from '../../support/released/first-run';
import { readReleased, type SimulatedEnvironment } from '../../support/released/fixtures';
import { realChanges } from '../../support/released/project';

describe.each(FIRST_RUNS)('the state that %s wrote for its environment %s', (release, name) => {
  const worker = readReleased(release, name).config.nodes.find(({ role }) => role === 'worker')?.name;
  let run: FirstRun;

  const members = (): Record<string, string> =>
    Object.fromEntries(run.machines.simulation.swarm.members.map(({ machine, id }) => [machine.name, id]));

  beforeEach(async () => {
    run = new FirstRun(release, name);
    await run.open();
  });
  afterEach(() => run.close());

  it('loses no resource in a refresh as the first command, and is then taken over by up', async () => {
    const { project } = run.machines;
    const before = urnsOf(await project.state());
    const { text } = await project.run('refresh');
    expect(text).not.toMatch(/warning|error/);
    expect(urnsOf(await project.state())).toEqual(before);
    expect(realChanges(await project.run('up'))).toEqual(run.changes);
    run.expectUntouchedMachines();
  });

  // Managers alone add nothing to these cases.
  if (worker === undefined) return;

  // In 1764206, `home` is a named environment, whose resources also get other names.
  if (release === '1764206') {
    it('is taken over after a first up that has moved only a part of its resources', async () => {
      const { config } = run;
      const { project } = run.machines;
      await run.machines.configure({ ...config, machines: { kind: 'existing', architecture: 'arm64' } });
      await expect(project.run('up')).rejects.toThrow('preflight found');
      // Pulumi excludes no resource that changes its provider, as those of a named environment do.
      if (name !== 'home') await project.run('up', '--exclude', '**Preflight::*', '--exclude-dependents');
      await run.machines.configure(config);
      expect(realChanges(await project.run('up'))).toEqual(run.changes);
      run.expectUntouchedMachines();
    });
  }

  it('has every node leave the swarm in a destroy as the first command', async () => {
    await run.machines.project.run('destroy');
    expect(run.machines.simulation.machines.filter(({ membership }) => membership).map(({ name }) => name)).toEqual([]);
    expect(urnsOf(await run.machines.project.state())).toEqual([]);
  });

  it('loses only the removed worker in a first up that also renames a node, which keeps its backups', async () => {
    const { config } = run;
    const { project, simulation } = run.machines;
    const { [worker]: _removed, ...staying } = members();
    const pinSteps = run.pinSteps();
    const rest = config.nodes.filter((node) => node.name !== worker);
    const renamed = rest.at(-1)?.name ?? '';
    const newNodes = rest.map((node) => (node.name === renamed ? { ...node, name: 'renamed' } : node));
    await run.machines.configure({ ...config, nodes: newNodes });
    const changes = realChanges(await project.run('up')).filter(
      (change) => ![...run.conversion, ...run.filters].includes(change),
    );

    expect(members()).toEqual(staying);
    expect(simulation.machine(worker).membership).toBeUndefined();
    expect(simulation.machine(renamed).hostname).toBe('renamed');
    const unscheduled = simulation.machines.filter(({ areBackupsEnded }) => areBackupsEnded).map(({ name }) => name);
    expect(unscheduled).toEqual('backup' in config ? [worker] : []);
    // Labels record which node has a volume.
    const isOfOtherNode = (step: string): boolean => !step.includes(` ${worker}`) && step !== `label ${renamed}`;
    expect(simulation.record.steps.filter(isOfOtherNode)).toEqual(pinSteps.filter(isOfOtherNode));
    // The preflight, and the hosts that list the members, are updated.
    const concerned = new RegExp(`^update |[ -](${worker}|${renamed}|renamed)(-members|/store\\.web)?$`);
    expect(changes.filter((change) => !concerned.test(change))).toEqual([]);
  });
});

function urnsOf({ deployment }: SimulatedEnvironment['state']): string[] {
  // The export of an empty state has no list.
  return ('resources' in deployment ? deployment.resources : []).map(({ urn }) => urn).sort();
}
