/**
 * New names and parents, `--replace`, `protect` and `retainOnDelete`, with plain Pulumi on simulated machines.
 * @steps
 */
import {
  footprintOf,
  NO_FOOTPRINT,
  OPTIONS_PROGRAM,
  replacing,
  reshape,
  Reshaped,
  type Shape,
} from '../../support/pulumi/reshaped';
import { readReleased } from '../../support/released/fixtures';
import { ReleasedMachines } from '../../support/released/machines';
import { PGDATA } from '../../support/simulation/data/scene';

const MOVED = { hasParent: true };

describe('an environment', () => {
  const swarm = new Reshaped();

  it.each(['HostKey', 'Preflight', 'Host', 'PortFilter', 'Engine', 'Backup', 'NodeImage', 'Claim', 'Scheduler'])(
    'goes on when each %s is replaced',
    async (type) => {
      const { changes } = await swarm.run('up', {}, ...replacing(`${type}::*`));
      expect(changes.join()).toContain(`delete-replaced swarm:index:${type} `);
      swarm.expectRunning();
    },
  );

  it('goes on when its provider is replaced', async () => {
    await swarm.run('up', {}, '--replace', '**pulumi:providers:swarm::swarm');
    swarm.expectRunning();
  });

  it.each([
    ['Stack::app', 'services'],
    ['Node::n2', 'nodes'],
  ] as const)('runs with its data after --replace of %s', async (resource, part) => {
    await swarm.run('up', {}, ...replacing(resource));
    expect(swarm.footprint[part]).not.toEqual(swarm.first[part]);
    swarm.expectRunning(part);
    await swarm.expectUnchanged();
  });

  it('keeps its only manager in a run that has no other target', async () => {
    await expect(swarm.run('up', {}, '--target-replace', '**swarm:index:Node::n1')).rejects.toThrow('the only manager');
    swarm.expectRunning();
  });

  it('gets a new swarm by --replace of the Cluster, without cluster.protect', async () => {
    await swarm.configure({ cluster: { protect: false } });
    await swarm.run('up', {}, ...replacing('Cluster::prod'));
    expect(swarm.footprint.swarms).not.toEqual(swarm.first.swarms);
    swarm.expectRunning('swarms', 'nodes', 'services');
    await swarm.configure();
  });

  it.each([{ name: 'home' }, { name: 'work' }, { name: 'work', namePrefix: 'w-' }, {}])(
    'goes on with the names %j',
    async (shape) => {
      await swarm.run('up', shape);
      swarm.expectRunning();
      await swarm.expectUnchanged();
    },
  );
});

describe('a protected environment with a name of its own', () => {
  const swarm = new Reshaped({ name: 'home', protect: true });
  const renamed = { name: 'work', protect: true, aliases: [{ name: 'home' }] };

  it('keeps all its resources when it is renamed with an alias', async () => {
    const { changes } = await swarm.run('up', renamed);
    expect(changes.filter((change) => !change.startsWith('update '))).toEqual([]);
    swarm.expectRunning();
  });

  it('learns from the preview how to finish a rename of the Pulumi stack', async () => {
    await swarm.project.renameStack('live');
    expect((await swarm.run('preview', renamed)).text).toContain('finish the rename: SWARM_TAKE_FROM=swarm/prod ');
  });
});

describe('a move', () => {
  const swarm = new Reshaped();
  /** Leaves the old and the new resources in the state. */
  const begin = async (): Promise<void> => {
    const { changes } = await swarm.run('up', MOVED, '--target', '**my:index:Platform**');
    expect(changes).toContain('create swarm:index:Stack app');
    expect(changes).not.toContain('delete swarm:index:Stack app');
  };

  it('is explained by the preview', async () => {
    expect((await swarm.run('preview', MOVED)).text).toContain('the state has this swarm under another name or parent');
  });

  it('can be taken back halfway, by a refresh that also closes a port which it has opened', async () => {
    await swarm.configure({ port: 8082 });
    swarm.variables.SWARM_ALLOW_TAKEOVER = 'prod';
    await begin();
    delete swarm.variables.SWARM_ALLOW_TAKEOVER;
    expect(swarm.openAmong(8081, 8082)).toEqual([8081, 8082]);
    await swarm.configure();
    await expect(swarm.run('up', {})).rejects.toThrow(/was taken back.*\n.*--refresh/);
    await swarm.run('up', {}, '--refresh');
    expect(swarm.openAmong(8081, 8082)).toEqual([8081]);
    swarm.expectRunning();
    await swarm.expectUnchanged();
  });

  it('keeps everything when a destroy with targets deletes one half', async () => {
    await begin();
    const { changes } = await swarm.run('destroy', MOVED, '--target', '**my:index:Platform**');
    expect(changes).toContain('delete swarm:index:Stack app');
    swarm.expectRunning();
  });

  it('that fails deletes nothing, also with --continue-on-error', async () => {
    const worker = swarm.simulation.machine('n2');
    worker.clockAheadSeconds = 86_400;
    await expect(swarm.run('up', MOVED, '--continue-on-error')).rejects.toThrow('has failed or was skipped');
    worker.clockAheadSeconds = 0;
    swarm.expectRunning();
    await swarm.run('up', {});
  });

  it('lets no node leave with the only copy of a volume', async () => {
    await swarm.configure({ machines: 1 });
    swarm.variables.SWARM_ALLOW_TAKEOVER = 'prod';
    await expect(swarm.run('up', MOVED)).rejects.toThrow('n2 has the only copy of the volume app_data');
    expect(swarm.footprint.nodes).toEqual(swarm.first.nodes);
    await swarm.configure();
    await swarm.run('up', {}, '--refresh');
    delete swarm.variables.SWARM_ALLOW_TAKEOVER;
  });

  it('needs no checkpoints', async () => {
    swarm.variables.PULUMI_SKIP_CHECKPOINTS = 'true';
    for (const shape of [MOVED, {}]) await swarm.run('up', shape);
    delete swarm.variables.PULUMI_SKIP_CHECKPOINTS;
    swarm.expectRunning();
  });

  it('that is destroyed halfway leaves nothing behind', async () => {
    await begin();
    await swarm.run('destroy', MOVED);
    expect(swarm.footprint).toEqual(NO_FOOTPRINT);
  });
});

describe.each([{ protect: true }, { retainOnDelete: true }])('an environment with %j', (shape: Shape) => {
  const swarm = new Reshaped(shape);

  it('opens a changed port, and closes the old one', async () => {
    await swarm.configure({ port: 8082 });
    await swarm.run('preview', shape);
    await swarm.run('up', shape);
    expect(swarm.openAmong(8081, 8082)).toEqual([8082]);
    swarm.expectRunning('filters');
    await swarm.expectUnchanged();
  });

  it('keeps everything through a destroy, with the rules for its ports', async () => {
    const outcome = await swarm.run('destroy', shape).then(() => 'forgotten', String);
    expect(outcome).toContain(shape.protect ? 'because it is protected' : 'forgotten');
    await swarm.run('destroy', shape, '--exclude-protected');
    swarm.expectRunning();
  });
});

describe('an environment with an internal authority', () => {
  const swarm = new Reshaped({}, { https: { issuer: 'internal', sites: { 'shop.home.arpa': 'app_web:80' } } });
  const keys = async (): Promise<unknown[]> => {
    const { resources } = (await swarm.project.state()).deployment;
    return resources
      .filter(({ type }) => type === 'swarm:index:KeyPair')
      .map((one) => (one as { id?: string }).id)
      .sort();
  };
  let before: unknown[];

  beforeAll(async () => {
    before = await keys();
    expect(before).toHaveLength(2);
  });

  it('keeps its keys and tasks through a rename of the Pulumi stack, which one printed command finishes', async () => {
    await swarm.run('up', { protect: true });
    await swarm.project.renameStack('live');
    for (const command of ['preview', 'up'] as const)
      await expect(swarm.run(command, { protect: true })).rejects.toThrow(
        ': SWARM_TAKE_FROM=swarm/prod setup/command up live',
      );
    expect(await keys()).toEqual(before);
    swarm.variables.SWARM_TAKE_FROM = 'swarm/prod';
    const { changes } = await swarm.run('up', { protect: true });
    delete swarm.variables.SWARM_TAKE_FROM;
    expect(changes.filter((change) => /:(Cluster|Node|Stack) /.test(change))).toEqual([
      'update swarm:index:Cluster live',
    ]);
    expect(await keys()).toEqual(before);
    swarm.expectRunning();
    await swarm.run('up', {});
    await swarm.expectUnchanged();
  });

  it('says how a protected environment gets back from a refused move', async () => {
    await swarm.run('up', { protect: true });
    await expect(swarm.run('up', { ...MOVED, protect: true })).rejects.toThrow('after `pulumi state unprotect --all`');
    await swarm.project.unprotectAll();
    await swarm.run('up', { protect: true }, '--refresh');
    expect((await swarm.run('preview', { protect: true })).changes).toEqual([]);
    await expect(swarm.run('destroy', { protect: true })).rejects.toThrow('because it is protected');
    await swarm.run('up', {});
    swarm.expectRunning();
  });

  it('moves only with an alias, which keeps the authority', async () => {
    for (const command of ['preview', 'up'] as const)
      await expect(swarm.run(command, MOVED)).rejects.toThrow('would get a new internal authority');
    await swarm.run('up', {}, '--refresh');
    await swarm.run('up', { ...MOVED, hasAlias: true });
    expect(await keys()).toEqual(before);
    swarm.expectRunning();
  });
});

describe('a move with an alias', () => {
  const swarm = new Reshaped();

  it('removes what leaves the program in the same run', async () => {
    await swarm.configure({ settings: { stacks: {}, backup: undefined } });
    await swarm.run('up', { ...MOVED, hasAlias: true });
    expect(swarm.footprint).toMatchObject({ nodes: swarm.first.nodes, services: [], timers: [], backups: [] });
  });
});

describe('the first run on a state of eeedd1f2', () => {
  const released = { ...readReleased('eeedd1f2', 'journal'), program: OPTIONS_PROGRAM };
  let machines: ReleasedMachines;
  let before: ReturnType<typeof footprintOf>;

  beforeEach(async () => {
    machines = new ReleasedMachines('e2e-journal', released);
    await machines.open();
    before = footprintOf(machines.simulation);
  });
  afterEach(() => machines.close());

  it.each<[Shape, string[]]>([
    [MOVED, []],
    [{ name: 'other' }, []],
    [{ createsFirst: true }, ['*::*']],
    [{}, ['Stack::journal']],
  ])('keeps the services with %j, replacing %j; a destroy removes them', async (shape, resources) => {
    const { project, simulation } = machines;
    reshape(project, shape);
    await project.run('up', ...replacing(...resources));
    expect({ ...footprintOf(simulation), services: [] }).toEqual({ ...before, services: [] });
    expect(simulation.containerOf('journal_database').read(`${PGDATA}/table`)).toBe('rows');
    expect((await project.run('preview', '--refresh')).changes).toEqual([]);
    await project.run('destroy');
    expect(footprintOf(simulation)).toMatchObject({ swarms: [], nodes: [], running: [] });
  });

  it.each(['Node::n1', 'Cluster::*'])('refuses --replace of %s', async (resource) => {
    reshape(machines.project, {});
    await expect(machines.project.run('up', ...replacing(resource))).rejects.toThrow(/replacing the \w+ failed/);
    expect(footprintOf(machines.simulation)).toEqual(before);
  });

  it.each([{ protect: true }, { retainOnDelete: true }])('takes %j, which outlasts a destroy', async (shape) => {
    reshape(machines.project, shape);
    await machines.project.run('up');
    await machines.project.run('destroy', '--exclude-protected');
    expect(footprintOf(machines.simulation)).toEqual(before);
  });
});
