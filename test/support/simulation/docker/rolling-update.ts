/** A rolling update of a simulated service, as in swarmkit's manager/orchestrator/update/updater.go. */
import { type ApiService, type UpdateConfig } from '../../../../core/docker/types';
import { type Place, type Task } from './task';

const NANOSECONDS_PER_MILLISECOND = 1e6;
const DEFAULT_MONITOR = 5e9;

/** Replaces the tasks of one slot at a time, and ends with the state that swarm reports in `UpdateStatus`. */
export class RollingUpdate {
  /** The slot whose new task hasn't started yet, with the tasks that it had before. */
  private current: { place: Place; old: Task[] } | undefined;
  /** The time at which each new task has started, in milliseconds since the epoch. */
  private readonly started = new Map<Task, number>();
  private readonly startedAt = new Date(Date.now()).toISOString();

  constructor(
    private readonly service: ApiService,
    private readonly isRollback: boolean,
    private readonly stop: (task: Task) => void,
  ) {}

  /**
   * Does what is due.
   * @param tasks those of the service, the oldest first
   * @param places the slots that should have a task
   * @returns `rollback` if the update has failed, and the service has to go back
   */
  advance(tasks: readonly Task[], places: readonly Place[]): 'rollback' | 'over' | 'on' {
    const { FailureAction, Monitor = DEFAULT_MONITOR } = this.settings;
    const monitor = Monitor / NANOSECONDS_PER_MILLISECOND;
    const hasFailed = ([task, start]: [Task, number]): boolean =>
      (task.hasFailed || task.state === 'complete') && (task.endsAt ?? 0) - start <= monitor;
    this.awaitSuccessor(tasks, places);
    if (FailureAction !== 'continue' && [...this.started].some(hasFailed)) {
      return FailureAction === 'rollback' && !this.isRollback ? 'rollback' : this.end('paused');
    }
    if (!this.current) this.beginNextSlot(tasks);
    if (this.current || [...this.started.values()].some((start) => Date.now() - start < monitor)) return 'on';
    // An update that has replaced no task leaves no status.
    return this.service.UpdateStatus ? this.end('completed') : 'over';
  }

  private get settings(): UpdateConfig {
    const { Spec } = this.service;
    return (this.isRollback ? Spec.RollbackConfig : Spec.UpdateConfig) ?? {};
  }

  private awaitSuccessor(tasks: readonly Task[], places: readonly Place[]): void {
    if (!this.current) return;
    const { place, old } = this.current;
    const successor = tasks.find((task) => task.place === place && !old.includes(task));
    if (places.includes(place) && (!successor || successor.state === 'pending' || successor.isStarting)) return;
    if (successor) this.started.set(successor, Date.now());
    // With `start-first`, the old task stays if the new one has never run. One that exits with 0 runs for a moment.
    if (!successor?.hasFailed || (successor.state === 'failed' && successor.patience === undefined))
      for (const task of old) this.stop(task);
    this.current = undefined;
  }

  private beginNextSlot(tasks: readonly Task[]): void {
    const isWanted = (task: Task): boolean => task.endsAt === undefined && !task.isBeingReplaced;
    const place = tasks.find((task) => task.isStale && isWanted(task))?.place;
    if (place === undefined) return;
    this.service.UpdateStatus ??= { State: 'updating', Message: 'update in progress', StartedAt: this.startedAt };
    // A slot keeps a task that is up to date, such as the old one after a rollback.
    const old = tasks.filter((task) => task.place === place && (task.isStale || !isWanted(task)));
    for (const task of old) {
      task.isBeingReplaced = true;
      if (this.settings.Order !== 'start-first') this.stop(task);
    }
    this.current = { place, old };
  }

  private end(state: 'paused' | 'completed'): 'over' {
    const what = this.isRollback ? 'rollback' : 'update';
    const Message = `${what} ${state}${state === 'paused' ? ' due to failure or early termination of a task' : ''}`;
    this.service.UpdateStatus = {
      State: this.isRollback ? `rollback_${state}` : state,
      Message,
      StartedAt: this.startedAt,
    };
    return 'over';
  }
}
