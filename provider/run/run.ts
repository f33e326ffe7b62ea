/**
 * What the resources of one run share, as Pulumi gives each resource only its own properties. Only `provider.ts` has
 * the whole run. Resources and functions name the fields that they need with {@link RunParts}.
 */
import { type RestoredBackup } from '../../core/swarm/data/restore/restored';
import { Access } from '../../operations/access/access';
import { DownNodes } from '../../operations/access/down-nodes';
import { Failures } from '../../operations/failures';
import { ImageSupply } from '../../operations/images/supply';
import { CheckedResources } from './checked-resources';
import { type ReadonlyEnvironment, RunEnvironment } from './declared-environment';
import { DeclaredStacks } from './declared-stacks';
import { EngineLogs } from './engine-logs';
import { FirstSwarmContact } from './first-contact';
import { GuestRun } from './guests';
import { HandOver } from './hand-over';
import { ManagedObjects } from './managed-objects';
import { Membership } from './membership';
import { Notices } from './notices';
import { Origins } from './origins';
import { StoredNodes } from './stored-nodes';
import { StoredState } from './stored-state';

export class Run {
  readonly environment = new RunEnvironment();
  readonly checked = new CheckedResources();
  readonly stacks = new DeclaredStacks();
  readonly failures = new Failures();
  readonly handOver = new HandOver(this.stacks, this.failures);
  readonly membership = new Membership();
  readonly firstContact = new FirstSwarmContact();
  readonly guests = new GuestRun();
  readonly notices = new Notices();
  readonly engineLogs = new EngineLogs();
  /** In a restore, the backups that each machine has got. Complete before the swarm is formed. */
  readonly restored = new Map<string, readonly RestoredBackup[]>();
  readonly downNodes: DownNodes;
  readonly images: ImageSupply;
  readonly objects: ManagedObjects;
  readonly origins: Origins;
  readonly storedNodes: StoredNodes;

  /** @param access the connections to the machines */
  constructor(
    readonly access = new Access(),
    readonly state = new StoredState(),
  ) {
    this.objects = new ManagedObjects(state);
    this.origins = new Origins(state);
    this.storedNodes = new StoredNodes(state);
    this.downNodes = new DownNodes(access, (address) => this.environment.machineAt(address));
    this.images = new ImageSupply(access, this.downNodes, this.failures);
  }
}

/** The named fields of the run. The environment is read-only here, as no resource but Preflight may fill it. */
export type RunParts<Name extends keyof Run> = Pick<
  Omit<Run, 'environment'> & { readonly environment: ReadonlyEnvironment },
  Name
>;
