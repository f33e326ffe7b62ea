/** What one run knows about whose swarm it has found, and which machines it meets for the first time. */
import { type ApiSwarm } from '../../core/docker/types';
import { CONTINUED } from '../../core/failure-notes';
import { environmentOf, ownerOf } from '../../core/state/urn';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { markOf, ownerName } from '../../core/swarm/owner';
import { type Intent } from '../../core/swarm/takeover/intent';

export class FirstContact {
  /** Undefined if the program doesn't use the component Environment. */
  intent: Intent | undefined;
  /** The managers that Preflight is given, for resources that know only their own machine. */
  managers: readonly MachineEndpoint[] = [];
  /** Names of the machines that have passed their first preflight in this run. */
  readonly newMachines = new Set<string>();
  /** The check of the owner, which all resources share. */
  ownerCheck: Promise<unknown> | undefined;
  /** True if the state has the swarm. Earlier releases left no mark on it. */
  isStored = false;
  /** True if the swarm is replaced without the user having asked for it. */
  isRepairingSwarm = false;
  private wasUnmarked = false;

  /** Records the swarm as it was before this run marked it. */
  noteSwarm({ Spec }: Pick<ApiSwarm, 'Spec'>, urn: string): void {
    this.wasUnmarked = markOf(Spec) !== ownerName(ownerOf(urn));
  }

  /** True if the swarm was this environment's before the run, or is new. */
  get isOwnSwarm(): boolean {
    return this.isStored || !this.wasUnmarked;
  }

  /** Returns true if what runs on a machine may be somebody else's work. */
  mayBeInUse(machine: string, urn: string): boolean {
    return !this.isContinued(urn) && (!this.isOwnSwarm || this.newMachines.has(machine));
  }

  /** Returns true if what the state lacks is the work of a killed run of this environment. */
  isContinued(urn: string): boolean {
    return this.isOwnSwarm && process.env[CONTINUED] === environmentOf(urn);
  }
}
