/** Simulated machines for tests that would need too many real ones, take too long, or inject faults. */
import { type Server } from 'node:http';
import { type SimulatedContainer } from './data/container';
import { type ImageConfig } from './data/pulled-images';
import { engineOf } from './docker/engine';
import { Faults } from './faults';
import { SimulatedMachine } from './machines/machine';
import { type Pace, QUICK } from './pace';
import { StepRecord } from './record';
import { type SimulatedSwarm } from './docker/swarm';
import { type Programs } from './docker/workload';

/** Machines and their swarms, with a record of the requested changes. */
export class Simulation {
  readonly machines: SimulatedMachine[] = [];
  readonly swarms: SimulatedSwarm[] = [];
  readonly record = new StepRecord();
  readonly faults = new Faults();
  /** Digests in the registry, by image. For other images, the registry doesn't answer. */
  readonly digests = new Map<string, string>();
  /** What images declare, by a name such as `postgres:17`, which also stands for that name with any digest. */
  readonly imageConfigs = new Map<string, ImageConfig>();
  /** For the swarms that are formed from now on. */
  programs: Programs | undefined;
  private readonly engines = new Map<SimulatedMachine, Server>();

  constructor(readonly pace: Pace = QUICK) {}

  /** Adds machines; the first one is called `n1`. */
  addMachines(count: number): SimulatedMachine[] {
    const added = Array.from({ length: count }, (_, index) => {
      const number = this.machines.length + index + 1;
      return new SimulatedMachine(`n${number}`, addressOf(number), this.imageConfigs);
    });
    this.machines.push(...added);
    return added;
  }

  /** @throws RangeError if there is no machine with this name */
  machine(name: string): SimulatedMachine {
    const found = this.machines.find((machine) => machine.name === name);
    if (!found) throw new RangeError(`there is no simulated machine ${name}`);
    return found;
  }

  /** Returns a running container of a service, to read and write its files. @throws RangeError if there is none */
  containerOf(service: string): SimulatedContainer {
    for (const swarm of this.swarms) swarm.settle();
    const tasks = this.machines
      .flatMap((machine) => machine.tasks)
      .filter((task) => task.service.Spec.Name === service);
    const { container } = tasks.find(({ endsAt }) => endsAt === undefined) ?? tasks[0] ?? {};
    if (!container) throw new RangeError(`no task of ${service} runs`);
    return container;
  }

  engine(machine: SimulatedMachine): Server {
    const engine = this.engines.get(machine) ?? engineOf(this, machine);
    this.engines.set(machine, engine);
    return engine;
  }

  /** The only swarm with managers. @throws RangeError if there is none, or more than one */
  get swarm(): SimulatedSwarm {
    for (const swarm of this.swarms) swarm.settle();
    const [swarm, ...others] = this.swarms.filter(({ isAlive }) => isAlive);
    if (!swarm || others.length > 0) throw new RangeError(`there are ${others.length + (swarm ? 1 : 0)} swarms`);
    return swarm;
  }
}

/** Returns addresses from 10.64.1.1 on. Nothing listens there. */
function addressOf(number: number): string {
  return `10.64.${1 + Math.floor((number - 1) / 200)}.${1 + ((number - 1) % 200)}`;
}
