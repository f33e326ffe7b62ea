/** Three managers of the lab with the jobs of test/matrix/stacks/schedules.compose.yaml. */
import { setTimeout as pause } from 'node:timers/promises';
import { type JobHealth } from '../../../operations/health/workloads/jobs';
import { Environment, succeed } from '../environment';
import { existingEnvironment, LabMachines } from '../existing';
import { type Outcome } from '../pulumi/outcome';
import { lasting } from '../reliability';

export const NODES = [1, 2, 3];
const LEAP_DAY = '0 12 29 2 *';

export class ScheduledSwarm {
  readonly machines: LabMachines;
  /** The stack `shop` in the environment file. Tests can change it. */
  readonly shop = {
    compose: 'test/matrix/stacks/schedules.compose.yaml',
    variables: { VERSION: '1' },
    rebalance: 'never',
    services: {
      tick: { schedule: LEAP_DAY, timeZone: 'Europe/Berlin' },
      everywhere: { schedule: LEAP_DAY },
    },
  };
  managers = NODES;
  private made?: Environment;

  /** @param subnet first three numbers of the lab's network, 10.x.y */
  constructor(
    private readonly name: string,
    subnet: string,
  ) {
    this.machines = LabMachines.withDocker(name, subnet);
  }

  get environment(): Environment {
    if (!this.made) throw new Error('there is no environment yet');
    return this.made;
  }

  async begin(): Promise<void> {
    await this.machines.start();
    await this.machines.boot(...NODES);
    this.made = await Environment.create(`e2e-${this.name}`, this.config());
    await this.up();
  }

  async end(): Promise<void> {
    await this.machines.end();
    this.made?.forget();
  }

  /** Writes the environment file and runs `pulumi up`. */
  async up(options?: Parameters<Environment['up']>[0]): Promise<Outcome> {
    this.environment.configure(this.config());
    return succeed(await this.environment.up(options));
  }

  /** Runs a command on all machines. @returns the lines of their output */
  async onAll(command: string): Promise<string[]> {
    return (await Promise.all(NODES.map((number) => this.machines.run(number, command)))).flat();
  }

  /** Returns when a job has started or ended on any machine, in seconds since 1970, ascending. */
  async noted(job: string, event: 'start' | 'end' = 'start'): Promise<number[]> {
    const lines = await this.onAll(`[ ! -e /var/tmp/${job} ] || cat /var/tmp/${job}`);
    const times = lines.filter((line) => line.endsWith(event)).map((line) => parseInt(line, 10));
    return times.sort((one, other) => one - other);
  }

  /** Returns what `status` prints, whether or not the swarm is healthy. */
  status(...variables: string[]): Promise<string> {
    return this.environment
      .command('status', ...variables)
      .catch((error: unknown) => (error as { stdout: string }).stdout);
  }

  async health(job: string): Promise<JobHealth | undefined> {
    const { jobs } = JSON.parse(await this.status('--json')) as { jobs: JobHealth[] };
    return jobs.find(({ name }) => name === `shop_${job}`);
  }

  /** Returns the visualizer's alarms, once they match or its time is up. */
  async alarms(wanted: RegExp): Promise<string> {
    let text = '';
    await lasting(async () => {
      // With an alarm, the status is 503.
      text = await fetch(`http://${this.machines.get(1).forward}:8080/alarms`).then((answer) => answer.text(), String);
      return wanted.test(text) ? [] : [text];
    });
    return text;
  }

  private config(): object {
    const nodes = NODES.map((one) => this.machines.node(one, this.managers.includes(one) ? 'manager' : 'worker'));
    return existingEnvironment(nodes, { stacks: { shop: this.shop } });
  }
}

/** Waits until a minute has reached this second. The machines have this computer's time. */
export async function untilSecond(second: number): Promise<void> {
  await pause((second * 1000 - (Date.now() % 60_000) + 60_000) % 60_000);
}
