/**
 * `swarm:index:Guest`: an application on the swarm of another environment, its owner. A guest has no Preflight and no
 * Node resources, so this resource tells the guest's images and stacks how to reach the machines. In the swarm, a
 * record lists the application's stacks and host names.
 */
import { Failure } from '../../../core/errors';
import { canonicalAddress } from '../../../core/ip-addresses';
import { type GuestInputs } from '../../../core/settings/values';
import { machineEncoding } from '../../../core/state/machine-encoding';
import { ownerOf } from '../../../core/state/urn';
import { type PropertyPath } from '../../../core/state/values';
import { type GuestRecord, isSameApplication } from '../../../core/swarm/guests';
import { ownerName } from '../../../core/swarm/owner';
import { type SwarmTarget } from '../../../operations/access/access';
import { removeLeftovers } from '../../../operations/guests/leftovers';
import { readGuestRecords, storeGuestRecord } from '../../../operations/guests/records';
import { removeGuest } from '../../../operations/guests/remove';
import {
  type CheckContext,
  type CheckResult,
  type Diff,
  type DiffContext,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import {
  assertNotImported,
  getResolved,
  isResolved,
  limitFailures,
  machineFailures,
  valueDiff,
} from '../../run/inputs';
import { dataAccess } from '../../run/node-access';
import { type Run } from '../../run/run';

export interface GuestOutputs extends Pick<GuestInputs, 'name' | 'owner' | 'clusterId'> {
  /** The guest's own environment, as `project/environment`. */
  guest: string;
  /** True if a refresh hasn't found its record in the swarm. */
  isMissing?: true;
}

type StoredGuest = Existing<GuestInputs, GuestOutputs>;

/** The inputs that the record in the swarm has. */
const RECORDED = ['stacks', 'hostNames', 'repositories', 'needs', 'temporary'] as const;

export class GuestResource implements Resource<GuestInputs, GuestOutputs> {
  readonly token = 'swarm:index:Guest';
  readonly stateEncoding = machineEncoding;

  constructor(
    private readonly run: Pick<
      Run,
      'access' | 'checked' | 'downNodes' | 'environment' | 'firstContact' | 'guests' | 'images'
    >,
  ) {}

  check(inputs: PreviewInputs<GuestInputs>, { urn }: CheckContext): CheckResult {
    this.run.checked.markAsUpdate();
    this.declareMachines(getResolved(inputs.machines) ?? []);
    if (isResolved(inputs)) this.run.guests.declared = declarationOf(inputs, urn);
    const failures = [...machineFailures(inputs.machines, 'machines'), ...limitFailures(inputs.limits)];
    if (isResolved(inputs.owner) && inputs.owner !== this.run.guests.guestOf)
      failures.push({ property: 'owner', reason: 'must be the same as guestOf of its provider' });
    return { failures };
  }

  /** @throws Failure if the target is another swarm, where the stacks would start without their data */
  diff({ inputs, outputs }: StoredGuest, news: PreviewInputs<GuestInputs>, { urn }: DiffContext): Diff {
    const { owner, clusterId } = news;
    // It is another swarm only if both differ: a restore changes the swarm's id, and a rename its owner.
    const hasOtherOwner = isResolved(owner) && owner !== outputs.owner;
    const hasOtherId = isResolved(clusterId) && clusterId !== outputs.clusterId;
    if (hasOtherOwner && hasOtherId) {
      throw new Failure({
        cause: `${outputs.guest} runs on the swarm of ${outputs.owner}, and can’t move to that of ${owner} with its data`,
        fix: `keep the target, and create another environment for ${owner}; or run \`down\` first`,
      });
    }
    const changes = [
      valueDiff('name', outputs.name, news.name),
      valueDiff('owner', outputs.owner, owner),
      valueDiff('clusterId', outputs.clusterId, clusterId),
      valueDiff('guest', outputs.guest, ownerName(ownerOf(urn)), { input: false }),
      valueDiff('isMissing', outputs.isMissing, undefined, { input: false }),
      ...RECORDED.map((key) => valueDiff(key, inputs[key], news[key])),
    ];
    return { changes: Object.assign({}, ...changes) as Diff['changes'] };
  }

  preview({ name, owner, clusterId }: PreviewInputs<GuestInputs>, old?: StoredGuest): WithUnknowns<GuestOutputs> {
    return { name, owner, clusterId, guest: this.run.guests.declared?.guest ?? old?.outputs.guest ?? '' };
  }

  /** Only returns the outputs: run/changes/guest-guard.ts has checked the names and written the record by now. */
  create(inputs: GuestInputs, context: OperationContext): Promise<{ id: string; outputs: GuestOutputs }> {
    return Promise.resolve({ id: inputs.name, outputs: outputsOf(inputs, context.urn) });
  }

  /** Removes the record under the old name, if the application or its environment was renamed. */
  async update(old: StoredGuest, inputs: GuestInputs, context: OperationContext): Promise<GuestOutputs> {
    const outputs = outputsOf(inputs, context.urn);
    const former = identityOf(old.outputs);
    if (!isSameApplication(former, identityOf(outputs)))
      await storeGuestRecord(former, undefined, this.recordAccess(inputs, context));
    return outputs;
  }

  async read(
    old: Found<GuestInputs, Partial<GuestOutputs>>,
    context: OperationContext,
  ): Promise<Found<GuestInputs, GuestOutputs>> {
    assertNotImported(this.token, old.inputs);
    const outputs = old.outputs as GuestOutputs;
    const record = await this.findRecord(old.inputs, outputs, context);
    return { ...old, outputs: { ...outputs, isMissing: record ? undefined : true } };
  }

  /**
   * Cleans up after the application. Its stacks depend on this resource, so by now they are deleted, or belong to
   * another application.
   */
  async delete({ inputs, outputs }: StoredGuest, context: OperationContext): Promise<void> {
    this.declareMachines(inputs.machines);
    const all = await readGuestRecords(this.recordAccess(inputs, context));
    const records = all.filter(({ guest }) => guest === outputs.guest);
    const record = records.find((one) => isSameApplication(one, identityOf(outputs)));
    if (!record) return;
    const access = dataAccess(this.run, swarmOf(inputs), context);
    // With the last application of a temporary guest, everything of that guest goes, including services that are
    // missing in its state.
    if (record.isTemporary && records.length === 1) await removeGuest(record.guest, access, context);
    else await removeLeftovers(record, access, context);
  }

  secretOutputs(): ReadonlySet<PropertyPath> {
    return new Set();
  }

  /** Tells the images and stacks of this run how to reach the nodes. */
  private declareMachines(machines: GuestInputs['machines']): void {
    const { checked, downNodes, environment, firstContact, images } = this.run;
    const { managers } = swarmOf({ machines });
    environment.recordDeclaration({ machines, machineCount: machines.length });
    environment.recordFindings(Object.fromEntries(machines.map((machine) => [machine.name, machine])), []);
    for (const { name, address, connection } of machines)
      checked.addNode(canonicalAddress(address), { name, connection });
    images.declare(machines);
    downNodes.managers = managers;
    firstContact.managers = managers;
    // The owner's target stands for a stored swarm, so the run doesn't count as the takeover of somebody else's swarm.
    firstContact.isStored = true;
  }

  private async findRecord(
    inputs: GuestInputs,
    outputs: GuestOutputs,
    context: OperationContext,
  ): Promise<GuestRecord | undefined> {
    const records = await readGuestRecords(this.recordAccess(inputs, context));
    return records.find((record) => isSameApplication(record, identityOf(outputs)));
  }

  private recordAccess(inputs: GuestInputs, context: OperationContext): Parameters<typeof readGuestRecords>[0] {
    return { onManager: dataAccess(this.run, swarmOf(inputs), context).onManager, signal: context.signal };
  }
}

function swarmOf({ machines, limits }: Pick<GuestInputs, 'machines' | 'limits'>): SwarmTarget {
  return { managers: machines.filter(({ role }) => role === 'manager'), limits };
}

function outputsOf({ name, owner, clusterId }: GuestInputs, urn: string): GuestOutputs {
  return { name, owner, clusterId, guest: ownerName(ownerOf(urn)) };
}

function identityOf({ guest, name }: GuestOutputs): Pick<GuestRecord, 'guest' | 'application'> {
  return { guest, application: name };
}

function declarationOf(inputs: GuestInputs, urn: string): Omit<GuestRecord, 'formerStacks'> {
  const { stacks, hostNames = [], repositories = [], needs = [], temporary = false } = inputs;
  return {
    ...identityOf(outputsOf(inputs, urn)),
    stacks,
    hostNames,
    repositories,
    // The keys that the owner has to keep in its environment file. Every guest needs the key `guests`.
    needs: ['guests', ...needs],
    isTemporary: temporary,
  };
}
