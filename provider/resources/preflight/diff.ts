/** Decides which machines have to be checked, and what a preview shows about it. */
import { isDeepStrictEqual } from 'node:util';
import { UNKNOWN } from '../../../core/state/values';
import { type Existing, type PreviewInputs, type PropertyChange, type WithUnknowns } from '../../protocol/resource';
import { deepDiff, identityDiff } from '../../run/inputs';
import {
  knownSettings,
  settingsOf,
  type FoundMachine,
  type PreflightInputs,
  type PreflightMachine,
  type PreflightOutputs,
} from './properties';

type Changes = Record<string, PropertyChange>;

/** Returns the names of the machines that have not passed preflight with the current settings. */
export function machinesToCheck(
  inputs: PreflightInputs,
  old?: Existing<PreflightInputs, PreflightOutputs>,
): Set<string> {
  const before = old?.outputs;
  const ids = instanceIdsOf(old?.inputs);
  const hasOtherSettings = !before || !isDeepStrictEqual(before.settings, settingsOf(inputs, before.settings));
  const wanted = inputs.machines.filter((machine) => {
    const known = before?.found[machine.name];
    return hasOtherSettings || !known || Object.keys(machineChanges(machine, '', known, ids)).length > 0;
  });
  return new Set(wanted.map(({ name }) => name));
}

/**
 * Returns a change for each machine to check and for each removed machine. Unknown values are no change: in a preview,
 * the output of a machine can be unknown and still stay the same.
 */
export function preflightChanges(
  { inputs, outputs }: Existing<PreflightInputs, PreflightOutputs>,
  news: PreviewInputs<PreflightInputs>,
): Changes {
  const { machines } = news;
  const settings = knownSettings(news, outputs.settings);
  const changes: Changes = {
    ...(settings && deepDiff('', outputs.settings, settings)),
    // A refresh has found all managers off, so the update checks whether they are back.
    ...(outputs.areOff && { areOff: { kind: 'delete', input: false } }),
  };
  if (machines === UNKNOWN) return changes;
  const ids = instanceIdsOf(inputs);
  machines.forEach((machine, index) => {
    if (machine !== UNKNOWN)
      Object.assign(changes, machineChanges(machine, `machines[${index}]`, foundAs(machine.name, outputs), ids));
  });
  const names = new Set(machines.map((machine) => (machine === UNKNOWN ? UNKNOWN : machine.name)));
  if (names.has(UNKNOWN)) return changes;
  inputs.machines.forEach(({ name }, index) => {
    const path = `machines[${index}]`;
    if (names.has(name) || !(name in outputs.found)) return;
    // A removed machine. If a changed machine has its index now, the path shows as an update.
    changes[path] = { kind: path in changes ? 'update' : 'delete' };
  });
  return changes;
}

/**
 * Returns the expected result for a preview: machines that have passed before stay the same, at their declared address.
 */
export function expectedToFind(
  machines: WithUnknowns<PreflightMachine[]>,
  before: PreflightOutputs | undefined,
): WithUnknowns<PreflightOutputs['found']> {
  if (machines === UNKNOWN) return UNKNOWN;
  const found: Record<string, WithUnknowns<FoundMachine>> = {};
  for (const machine of machines) {
    if (machine === UNKNOWN || machine.name === UNKNOWN) return UNKNOWN;
    const known = before?.found[machine.name];
    found[machine.name] = known ? { ...known, address: machine.address ?? known.address } : UNKNOWN;
  }
  return found;
}

function foundAs(name: WithUnknowns<string>, { found }: PreflightOutputs): FoundMachine | undefined {
  return name === UNKNOWN ? undefined : found[name];
}

type InstanceIds = ReadonlyMap<unknown, string | undefined>;

/**
 * Returns each machine's instance id (its id in a cloud), by name. It is taken from the stored inputs, which Pulumi
 * keeps current in every run; outputs only change in an update.
 */
function instanceIdsOf(inputs: PreflightInputs | undefined): InstanceIds {
  return new Map(inputs?.machines.map(({ name, connection }) => [name, connection.instanceId]));
}

/** Returns the changes that require a new check of a machine. */
function machineChanges(
  { name, address, role, connection }: PreviewInputs<PreflightMachine>,
  path: string,
  before: FoundMachine | undefined,
  ids: InstanceIds,
): Changes {
  if (!before) return { [path]: { kind: 'add' } };
  const identity = identityDiff({ hostKey: before.hostKey, instanceId: ids.get(name) }, connection);
  const changed = {
    address: address !== undefined && address !== UNKNOWN && address !== before.address,
    // A manager needs one more port. A former manager has already passed the check for a worker.
    role: role === 'manager' && before.role !== 'manager',
  };
  const fields = Object.entries(changed)
    .filter(([, isChanged]) => isChanged)
    .map(([field]) => field);
  return Object.fromEntries(
    [...fields, ...Object.keys(identity)].map((field) => [`${path}.${field}`, { kind: 'update' } as const]),
  );
}
