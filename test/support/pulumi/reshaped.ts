/** An environment on simulated machines, in a program whose names, parent and options change. */
import { mkdirSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { Project, type Result } from '../released/project';
import { machinesForPulumi } from '../simulation/for-pulumi';
import { passesFilter } from '../simulation/machines/port-filter';
import { type Simulation } from '../simulation/simulation';

export const OPTIONS_PROGRAM = path.join(__dirname, 'options-program.js');

/** See options-program.js. */
export interface Shape {
  name?: string;
  namePrefix?: string;
  hasParent?: boolean;
  hasAlias?: boolean;
  aliases?: { name: string }[];
  createsFirst?: boolean;
  protect?: boolean;
  retainOnDelete?: boolean;
}

export function reshape(project: Project, shape: Shape): void {
  writeFileSync(project.file('shape.json'), JSON.stringify(shape));
}

/** Returns the options of Pulumi that replace resources, such as `Node::n2` or `Engine::*`. */
export function replacing(...resources: string[]): string[] {
  return resources.flatMap((resource) => ['--replace', `**swarm:index:${resource}`]);
}

/** Returns all that a deletion could remove. */
export function footprintOf({ swarms, machines }: Simulation) {
  for (const swarm of swarms) swarm.settle();
  const living = swarms.filter(({ isAlive }) => isAlive);
  return {
    swarms: living.map(({ id }) => id),
    services: living.flatMap(({ workload }) => [...workload.services.values()].map(({ ID }) => ID)).sort(),
    running: machines.flatMap(({ tasks }) => tasks.map(({ service }) => service.Spec.Name)).sort(),
    nodes: machines.filter(({ membership }) => membership).map((machine) => machine.info().Swarm.NodeID),
    filters: machines.flatMap(({ portFilters }) => [...portFilters.values()]),
    timers: machines.flatMap(({ timers }) => [...timers]),
    backups: machines.filter(({ areBackupsEnded }) => !areBackupsEnded).map(({ name }) => name),
  };
}

export const NO_FOOTPRINT = { swarms: [], services: [], running: [], nodes: [], filters: [], timers: [], backups: [] };

/** By default, each new task is monitored for five seconds. */
const QUICK = { update_config: { monitor: '100ms' } };

/** Deploys a manager and a worker with a built image, a database, port rules, backups and a schedule, for one `describe` block. */
export class Reshaped {
  private readonly machines = machinesForPulumi();
  readonly simulation = this.machines.simulation;
  /** Environment variables of the next runs. */
  readonly variables: Record<string, string> = {};
  readonly project = new Project('prod', { program: OPTIONS_PROGRAM, variables: this.variables });
  /** The footprint after the first run. */
  first!: ReturnType<typeof footprintOf>;

  /** @param settings of the first run */
  constructor(shape: Shape = {}, settings: object = {}) {
    beforeAll(async () => {
      this.simulation.addMachines(2);
      await this.machines.lan.connect();
      await this.project.open();
      mkdirSync(this.project.file('web'));
      writeFileSync(this.project.file('web/Dockerfile'), 'FROM scratch\n');
      await this.configure({ settings });
      await this.run('up', shape);
      this.simulation.containerOf('app_db').write('/data/note', 'buy milk');
      this.first = this.footprint;
      for (const part of Object.values(this.first)) expect(part).not.toEqual([]);
    });
    afterAll(() => {
      this.project.remove();
    });
  }

  get footprint(): ReturnType<typeof footprintOf> {
    return footprintOf(this.simulation);
  }

  async configure({ port = 8081, report = 'report:1', machines = 2, cluster = {}, settings = {} } = {}): Promise<void> {
    const services = {
      web: { build: 'web', ports: [`${port}:80`], deploy: QUICK },
      db: {
        image: 'db:1',
        volumes: ['data:/data'],
        deploy: { ...QUICK, placement: { constraints: machines > 1 ? ['node.role == worker'] : [] } },
      },
      report: { image: report, deploy: { mode: 'replicated-job' } },
    };
    writeFileSync(this.project.file('app.yaml'), JSON.stringify({ services, volumes: { data: {} } }));
    const { lan, key } = this.machines;
    await this.project.configure({
      machines: { kind: 'existing' },
      ssh: { privateKeyFile: key.path },
      nodes: lan.machines
        .slice(0, machines)
        .map(({ hostKey: _hostKey, ...machine }, index) => ({ ...machine, role: index === 0 ? 'manager' : 'worker' })),
      cluster,
      hosts: { sshKeys: ['root'], firewall: { publishedPorts: 'closed', allow: [{ port }] } },
      backup: {
        repository: 's3:https://s3.example.org/backups',
        password: 'of the backups',
        volumes: { app_data: {} },
      },
      stacks: { app: { compose: 'app.yaml', services: { report: { schedule: '0 3 * * *' } } } },
      ...settings,
    });
  }

  run(command: 'preview' | 'up' | 'destroy', shape: Shape, ...options: string[]): Promise<Result> {
    reshape(this.project, shape);
    return this.project.run(command, ...options);
  }

  /** @param renewed the parts that may have other ids */
  expectRunning(...renewed: (keyof typeof NO_FOOTPRINT)[]): void {
    const { footprint } = this;
    for (const part of renewed) {
      expect(footprint[part]).toHaveLength(this.first[part].length);
      this.first[part] = footprint[part];
    }
    expect(footprint).toEqual(this.first);
    expect(this.simulation.containerOf('app_db').read('/data/note')).toBe('buy milk');
  }

  /** Expects that the state is true, and that nothing is left to do. */
  async expectUnchanged(): Promise<void> {
    expect((await this.project.run('preview', '--refresh')).changes).toEqual([]);
  }

  /** Returns those of the ports that any machine lets a stranger reach. */
  openAmong(...ports: number[]): number[] {
    const isOpen = (port: number): boolean =>
      this.simulation.machines.some(({ portFilter }) => passesFilter(portFilter, '198.51.100.1', port));
    return ports.filter(isOpen);
  }
}
