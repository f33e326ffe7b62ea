/** A database with rows on a simulated swarm, whose volumes have only the files that a test writes. */
import { setTimeout } from 'node:timers/promises';
import { Agreements } from '../../../../core/agreements';
import { type PropertyMap } from '../../../../core/state/values';
import { type RecordCopies } from '../../../../core/swarm/data/record-copies';
import { type VolumePolicies } from '../../../../core/swarm/data/volumes/local';
import { findingText } from '../../../../operations/health/findings';
import { readDataFindings } from '../../../../operations/health/workloads/data';
import { storedRecord } from '../../../../provider/resources/stack/data/stored-record';
import { dataAccess } from '../../../../provider/run/node-access';
import { POPULAR_IMAGES } from '../../stacks/popular-images';
import { type SimulatedMachine } from '../machines/machine';
import { refusalOf } from '../scene';
import { changeByHand } from '../stack-run';
import { APP_URN, on, VolumeScene } from '../volume-scene';
import type { Investigation } from '../../../../operations/access/on-node';

export const PGDATA = '/var/lib/postgresql/data';

export class DataScene {
  /** Settings of the service `db`, which runs on the workers n4 and n5. */
  db: object = {};
  others: Record<string, object> = {};
  policies?: VolumePolicies;
  /** Further inputs of the stack. */
  inputs: PropertyMap = {};
  private version = 0;

  private constructor(readonly app: VolumeScene) {
    const { simulation, context } = app.scene;
    context.urn = APP_URN;
    context.agreements = new Agreements('test', process.env);
    for (const { image, volumes, env } of POPULAR_IMAGES) this.addImage(image, volumes, { Env: env });
    for (const machine of simulation.machines) machine.emptyVolumes.has = () => true;
  }

  static async start(): Promise<DataScene> {
    return new DataScene(await VolumeScene.start());
  }

  addImage(image: string, volumes: readonly string[], more: object = {}): void {
    const Volumes = Object.fromEntries(volumes.map((path) => [path, {}]));
    this.app.scene.simulation.imageConfigs.set(image, { Volumes, ...more });
  }

  /** Deploys the stack with these changes of `db`. */
  up(changes: object = {}): Promise<string[]> {
    this.db = { ...this.db, ...changes };
    this.app.services = { db: { deploy: on('node.role == worker'), ...this.db }, ...this.others };
    return this.app.up(this.policies, this.inputs);
  }

  /** Deploys the stack with a new value of a variable of `db`. */
  release(changes: object = {}): Promise<string[]> {
    return this.up({ environment: { V: String(++this.version) }, ...changes });
  }

  /** Returns the message of a refusal, after a check that no service has changed. */
  async refusal(work: () => Promise<unknown>): Promise<string> {
    const before = this.app.scene.everything;
    const message = await refusalOf(work());
    expect(this.app.scene.everything).toEqual(before);
    return message;
  }

  async agreeing(work: () => Promise<unknown>, value = 'test'): Promise<void> {
    process.env.SWARM_ALLOW_EMPTY_VOLUMES = value;
    await work().finally(() => delete process.env.SWARM_ALLOW_EMPTY_VOLUMES);
  }

  write(folder: string, rows = 'rows'): void {
    this.app.scene.simulation.containerOf('app_db').write(`${folder}/table`, rows);
  }

  rows(folder: string, service = 'app_db'): string | undefined {
    return this.app.scene.simulation.containerOf(service).read(`${folder}/table`);
  }

  /** Lists the contents of all tables on all disks. */
  get rowsOnDisks(): string[] {
    return this.app.scene.simulation.machines
      .flatMap(({ files }) => files.list().flatMap((path) => (path.endsWith('/table') ? (files.read(path) ?? []) : [])))
      .sort();
  }

  machine(name = this.app.runsOn()[0] ?? ''): SimulatedMachine {
    return this.app.scene.simulation.machine(name);
  }

  get access(): Investigation {
    const { run, swarm, context } = this.app.scene;
    return { ...dataAccess(run, swarm, context), logins: {}, signal: context.signal };
  }

  /** Lets swarm replace the task of `db` by itself. */
  async crash(): Promise<void> {
    const { scene } = this.app;
    const [old] = this.app.tasks();
    changeByHand(scene, 'app_db', ({ TaskTemplate }) => {
      TaskTemplate.ForceUpdate = (TaskTemplate.ForceUpdate ?? 0) + 1;
    });
    while (this.app.tasks().every(({ ID }) => ID === old?.ID)) {
      await setTimeout(100);
      scene.simulation.swarm.settle();
    }
  }

  restart(): Promise<unknown> {
    return this.app.scene.restart('app_db');
  }

  rollBack(number: number): Promise<number> {
    return this.app.scene.rollBack(number);
  }

  readonly recordCopies: RecordCopies = () => storedRecord(this.app.run.stored.inputs, this.app.run.stored);

  /** Returns what `status` says about data. */
  async status(): Promise<string> {
    const declared = { stacks: [{ name: 'app' }], recordCopies: this.recordCopies };
    return (await readDataFindings(declared, await this.app.look(), this.access)).map(findingText).join('\n');
  }
}
