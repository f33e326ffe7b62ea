/** Runs of other computers, which take the lock of a simulated swarm. */
import { type Holder, LOCK_NAME, type LockContent } from '../../../core/swarm/lock';
import { type RunOnManager } from '../../../operations/access/access';
import { type Caller } from '../../../operations/access/ownership';
import { MemoryAccess } from './in-process';
import { type Scene } from './scene';
import { type Simulation } from './simulation';

/** Returns a process on the computer of this user. */
export function holderOn(user: string): Holder {
  return { run: `run of ${user}`, user, host: 'laptop', pid: 7, computer: `computer of ${user}` };
}

/** Creates a lock that nobody renews. */
export function leaveLock({ swarm: { objects } }: Simulation, holder: Holder): void {
  const content: LockContent = { holder, what: 'a deployment', token: 'left' };
  objects.createFile('configs', { Name: LOCK_NAME, Data: btoa(JSON.stringify(content)) });
}

export class Colleague {
  private readonly access: MemoryAccess;

  constructor(
    private readonly scene: Scene,
    holder: Holder,
    caller?: Caller,
  ) {
    this.access = new MemoryAccess(scene.simulation);
    this.access.lock.holder = holder;
    this.access.caller = caller;
  }

  readonly onManager: RunOnManager = (work) => this.access.onManager(this.scene.swarm, this.scene.context, work);

  async withLock<T>(what: string, work: (failure: AbortSignal) => Promise<T>): Promise<T> {
    const { swarm, context } = this.scene;
    await this.access.checkOwner(swarm.managers, context);
    return this.access.lock.during(what, context, work);
  }
}
