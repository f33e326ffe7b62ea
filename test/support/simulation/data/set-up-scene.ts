/** A new PostgreSQL that sets up its volume on a simulated swarm. */
import { setTimeout } from 'node:timers/promises';
import type { ApiTask } from '../../../../core/docker/types';
import type { Workload } from '../docker/workload';
import { DataScene, PGDATA } from './scene';

export const HALF = /during its first start.*app_db is removed again.*app_data on n. may be half set up/;

export const outcomeOf = (work: Promise<unknown>): Promise<string> => work.then(() => 'passed', String);

export class SetUpScene {
  readonly workload: Workload;

  private constructor(readonly data: DataScene) {
    data.db = { image: 'postgres:17', volumes: [`data:${PGDATA}`] };
    this.workload = data.app.scene.simulation.swarm.workload;
  }

  static async start(): Promise<SetUpScene> {
    return new SetUpScene(await DataScene.start());
  }

  async pass(seconds: number): Promise<void> {
    for (let passed = 0; passed < seconds; passed += 10) {
      await setTimeout(10_000);
      this.data.app.scene.simulation.swarm.settle();
    }
  }

  /** Starts a deployment whose new task writes a file. */
  async startAndWrite(
    deploy: () => Promise<unknown> = () => this.data.up(),
    folder = PGDATA,
  ): Promise<{ ending: Promise<string> }> {
    const { data, workload } = this;
    const before = workload.list().map(({ ID }) => ID);
    const ending = outcomeOf(deploy());
    const isNew = ({ ID, ServiceID, Status }: ApiTask): boolean =>
      !before.includes(ID) &&
      workload.services.get(ServiceID)?.Spec.Name === 'app_db' &&
      ['starting', 'running'].includes(Status.State);
    while (!workload.list().some(isNew)) {
      const early = await Promise.race([ending, setTimeout(100)]);
      if (early) throw new Error(`no task has started: ${early}`);
    }
    data.write(folder);
    return { ending };
  }

  /** Runs a deployment whose new task writes a file. @returns its error, or `passed` */
  async upAndWrite(deploy?: () => Promise<unknown>, folder?: string): Promise<string> {
    return (await this.startAndWrite(deploy, folder)).ending;
  }

  /** Lets a deployment of the database end after 3 s, by a service that can't work. */
  async leaveUnwatched(): Promise<void> {
    const { data } = this;
    data.app.services = { other: { image: 'other:1' } };
    await data.app.up(data.policies);
    data.others = { ...data.app.services, web: { image: 'web:1', deploy: { restart_policy: { condition: 'none' } } } };
    this.workload.crashes.set('web:1', 3000);
    expect(await this.upAndWrite()).toMatch(/app_web/);
    expect(data.app.tasks()).toHaveLength(1);
    delete data.others.web;
  }

  /** Lets the next set-up take a minute, and fail after 40 s. */
  breakScript(): void {
    this.workload.setUpTimes.set('postgres:17', 60_000);
    this.workload.endings.set('postgres:17', [{ after: 40_000, status: 3 }]);
  }

  /** Runs the `rm` that an error prints. */
  removeMark(error: string): void {
    for (const { files } of this.data.app.scene.simulation.machines)
      files.remove(/ -- rm '?([^\s']+)/.exec(error)?.[1] ?? '');
  }
}
