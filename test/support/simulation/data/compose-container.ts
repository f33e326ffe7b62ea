/** A container that docker compose has started on a simulated machine, with `restart: always`. */
import { type ApiMount } from '../../../../core/docker/types';
import { type SimulatedMachine } from '../machines/machine';
import { SimulatedContainer } from './container';

export class ComposeContainer {
  state: 'running' | 'paused' | 'restarting' | 'exited' = 'running';
  restart: 'always' | 'no' = 'always';
  /** For its files. */
  readonly container: SimulatedContainer;

  /** Starts it, and creates the volumes that the machine lacks. @param name such as `kv-redis-1` */
  constructor(
    readonly machine: SimulatedMachine,
    readonly name: string,
    mounts: readonly ApiMount[],
    image = 'compose:1',
  ) {
    const labels = { 'com.docker.compose.project': name.split('-')[0] ?? '' };
    const isRunning = (): boolean => this.state !== 'exited';
    this.container = new SimulatedContainer(machine, {
      name,
      image,
      labels,
      mounts,
      isRunning,
      state: () => this.state,
    });
  }

  /** Runs the commands for this container that a message has, as its reader would. */
  follow(message: string): void {
    if (message.includes(`docker update --restart=no ${this.name} `)) this.restart = 'no';
    if (message.includes(`docker stop ${this.name}\``)) this.state = 'exited';
  }

  /** Does what a start of Docker does, as after a reboot: `restart: always` also brings back a stopped container. */
  afterDockerStart(): void {
    this.state = this.restart === 'always' ? 'running' : 'exited';
  }
}
