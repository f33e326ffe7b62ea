import { ownerOf } from '../../core/state/urn';
import { type GuestRecord } from '../../core/swarm/guests';
import { ownerName } from '../../core/swarm/owner';

/** Whether this run is that of a guest (core/swarm/guests.ts), and what the guest declares. */
export class GuestRun {
  /** Name of the swarm's owner; undefined in the owner's own runs. Known in every kind of run. */
  guestOf: string | undefined;
  /** Undefined until Pulumi has checked the resource Guest. */
  declared: Omit<GuestRecord, 'formerStacks'> | undefined;

  /** @param configuration of the provider */
  configure(configuration: Record<string, string>): void {
    this.guestOf = configuration['swarm:config:guestOf'];
  }

  /** Returns the guest's own name; undefined in the owner's runs. @param urn of any resource */
  nameIn(urn: string): string | undefined {
    return this.guestOf === undefined ? undefined : ownerName(ownerOf(urn));
  }
}
