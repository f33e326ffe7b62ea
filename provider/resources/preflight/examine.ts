/**
 * The work of preflight: logs in to the machines at the same time, reads their state, tests the connections between
 * them, and collects the findings. "New" machines have to pass. The others have passed before, and only represent the
 * swarm that the new ones will join.
 */
import { EngineApi } from '../../../core/docker/engine-api';
import { type ApiInfo } from '../../../core/docker/types';
import { StepError, messageOf, type FailureParts } from '../../../core/errors';
import { isInNetwork } from '../../../core/ip-addresses';
import { NO_HOST_KEY } from '../../../core/ssh/keys/host-key';
import { type SshConnection } from '../../../core/ssh/session';
import { Slots } from '../../../core/ssh/slots';
import { type AddressChoice, chooseAdvertiseAddress } from '../../../core/swarm/preflight/advertise-address';
import { machineFindings } from '../../../core/swarm/preflight/findings';
import { type MachineState, type Plans, type PreflightFinding } from '../../../core/swarm/preflight/machine';
import { natFindings } from '../../../core/swarm/preflight/nat';
import { mtuFindings, type MeasuredMtu } from '../../../core/swarm/preflight/path-mtu';
import { sampleOf, type ReachabilitySettings } from '../../../core/swarm/preflight/reachability';
import {
  clockFindings,
  mixedArchitectures,
  secondSwarm,
  sharedAddresses,
} from '../../../core/swarm/preflight/together';
import { TimeLimitError, within } from '../../../core/time-limit';
import { type Access } from '../../../operations/access/access';
import { type OperationContext } from '../../protocol/resource';
import { UNREACHABLE_CODES } from '../../run/outages/unreachable';
import { SINGLE_ATTEMPT, findMachine } from '../static-address/find';
import { checkConnections, type ProbedMachine } from './connection-check';
import { readState } from './machine-state';
import { type PreflightInputs, type PreflightMachine, type PreflightOutputs } from './properties';

/** Maximum number of connections that are opened at the same time: with more, a slow computer runs into timeouts. */
export const AT_ONCE = 32;

/** Timeout in seconds for a machine that has passed before; without an answer it is skipped. */
const EXISTING_MACHINE_SECONDS = 10;

/** A machine to check, with its previous result. */
export interface MachineToCheck extends PreflightMachine {
  /** The advertise address that it had in the last check. */
  formerAddress?: string;
}

/**
 * Adds the advertise address of the last run. For a machine that is still to get a static address (`comesTo`), that is
 * also the default of `foundAt`, the address at which it answers until then.
 */
export function withPreviousAddress(machine: PreflightMachine, before: PreflightOutputs | undefined): MachineToCheck {
  const { name, comesTo } = machine;
  const formerAddress = before?.found[name]?.address;
  return { ...machine, formerAddress, ...(comesTo && { comesTo: { foundAt: formerAddress, ...comesTo } }) };
}

type Settings = ReachabilitySettings & Plans & Pick<PreflightInputs, 'bootSeconds' | 'unreachableHint'>;

/** A machine that has answered. */
export interface Examined extends ProbedMachine {
  ssh: SshConnection;
  /** The state of its engine, if the machine has to pass and Docker runs there. */
  info?: ApiInfo;
}

export interface PreflightResult {
  examined: Examined[];
  findings: PreflightFinding[];
  /** State of each machine that could be checked, by name. */
  states: Map<string, MachineState>;
  /** Advertise addresses, by name of the machine. */
  addresses: Map<string, string>;
  /** MTU of the machines for which it is known, by name. */
  mtus: Map<string, MeasuredMtu>;
}

/**
 * Checks machines. Of the workers that have passed before, only a sample takes part.
 * @param newNames names of the machines that have to pass; the others may be down
 */
export async function examine(
  access: Access,
  machines: readonly MachineToCheck[],
  newNames: ReadonlySet<string>,
  settings: Settings,
  context: OperationContext,
): Promise<PreflightResult> {
  const oldWorkers = machines.filter(({ name, role }) => role !== 'manager' && !newNames.has(name));
  const skipped = new Set(oldWorkers);
  for (const machine of sampleOf(oldWorkers)) skipped.delete(machine);
  const contacted = machines.filter((machine) => !skipped.has(machine));
  const slots = new Slots(AT_ONCE);
  let done = 0;
  const checks = contacted.map(async (machine) => {
    const release = await slots.acquire(context.signal);
    try {
      return await checkMachine(access, machine, newNames.has(machine.name), settings, context);
    } catch (error) {
      context.signal.throwIfAborted();
      return newNames.has(machine.name) ? unreachableFinding(machine, error, settings) : undefined;
    } finally {
      release();
      context.status(`checked ${++done} of ${contacted.length} machines`);
    }
  });
  // Each result is an examined machine, a finding about a new machine that failed, or undefined for any other failure.
  const results = await Promise.all(checks);
  const candidates = results.filter((one) => one !== undefined && 'state' in one);
  const states = new Map(candidates.map(({ machine, state }) => [machine.name, state]));
  const addresses = new Map(
    candidates.flatMap(({ machine, choice }): [string, string][] =>
      'address' in choice ? [[machine.name, choice.address]] : [],
    ),
  );
  for (const { name, formerAddress } of skipped) if (formerAddress) addresses.set(name, formerAddress);
  const neverChecked = new Set(machines.filter((one) => one.formerAddress === undefined).map(({ name }) => name));
  const { findings: ofConnections, mtus } = await checkConnections(candidates, settings, context);
  const isGrowing = machines.length > 1 && newNames.size > 0;
  const findings = [
    ...results.filter((one) => one !== undefined && 'severity' in one),
    ...candidates.flatMap(({ machine, isNew, state, choice }) =>
      isNew ? [...machineFindings(machine, state, settings), ...choiceFindings(machine.name, choice)] : [],
    ),
    ...sharedAddresses(addresses, newNames),
    // Encryption fails behind NAT. This is checked for old machines too: a single node behind NAT has worked so far.
    ...(settings.encryptedNetworks && isGrowing ? candidates.flatMap(behindNat) : []),
    ...clockFindings(states, newNames),
    ...secondSwarm(machines, states, neverChecked),
    ...mixedArchitectures(states),
    ...ofConnections,
    ...mtuFindings(new Map([...mtus].filter(([name]) => newNames.has(name)))),
  ];
  return { examined: candidates, findings, states, addresses, mtus };
}

async function checkMachine(
  access: Access,
  machine: MachineToCheck,
  isNew: boolean,
  settings: Settings,
  context: OperationContext,
): Promise<Examined> {
  const seconds = isNew ? Infinity : EXISTING_MACHINE_SECONDS;
  return within({ signal: context.signal, seconds }, async (signal) => {
    await assertHostKeyKnown(access, machine, { ...context, signal });
    const { ssh, host } = await within({ signal, seconds: settings.bootSeconds ?? Infinity }, (booting) =>
      findMachine(access, machine, machine.comesTo?.foundAt, { ...context, signal: booting }),
    );
    const state = await readState(ssh, settings, signal);
    const info = isNew ? await checkEngineAccess(ssh, state, signal) : undefined;
    const { address, connection, formerAddress } = machine;
    const choice = address ? { address } : chooseAdvertiseAddress(state.addresses, connection.host, formerAddress);
    const reachableAt = 'address' in choice ? addressForCheck(machine, choice.address, host) : undefined;
    return { machine, isNew, ssh, choice, reachableAt, state, info };
  });
}

/**
 * Fails if the machine or its jump host has no recorded host key, as nobody logs in without one. The key is missing
 * because the machine didn't answer the resource HostKey, so it is asked once more, to get the cause for the error.
 */
async function assertHostKeyKnown(
  access: Access,
  { name, connection, comesTo }: PreflightMachine,
  context: OperationContext,
): Promise<void> {
  const asked = { ...connection, host: comesTo?.foundAt ?? connection.host };
  const unknown = [connection.proxy, asked].find((one) => one?.hostKey === NO_HOST_KEY);
  if (!unknown) return;
  await access.hostKeyOf({ name, connection: { ...unknown, ...SINGLE_ATTEMPT } }, context);
  const cause = 'its host key is not recorded yet, as it did not answer before';
  throw new StepError({ subject: name, step: 'connecting over SSH', cause, fix: 'run it again' });
}

/** Returns a finding if a machine has no advertise address. */
function choiceFindings(machine: string, choice: AddressChoice): PreflightFinding[] {
  if ('address' in choice) return [];
  const { cause, fix } = choice;
  return [
    {
      subject: machine,
      severity: 'error',
      cause,
      why: 'nodes connect to each other at one fixed address per node',
      fix,
    },
  ];
}

/**
 * Returns the address at which other machines can reach a machine now. Before it gets its final address, its current
 * one is used for the check if both are in the same network. In another network, the result would not apply to the
 * final address.
 * @param address its advertise address
 * @param host the host that it answered at
 */
export function addressForCheck(
  { connection, comesTo }: Pick<PreflightMachine, 'connection' | 'comesTo'>,
  address: string,
  host: string,
): string | undefined {
  // With `comesTo`, `connection.host` is the host that the machine will have after it has got its static address.
  if (!comesTo || host === connection.host) return address;
  return isInNetwork(host, { address, prefix: comesTo.prefixLength }) ? host : undefined;
}

/**
 * Returns the findings for a machine behind NAT, whose declared address is on none of its interfaces. A machine that is
 * still to get a static address is skipped, as it doesn't have that address yet.
 */
function behindNat({ machine: { name, connection, address, comesTo }, state }: ProbedMachine): PreflightFinding[] {
  return address && !comesTo ? natFindings({ name, host: connection.host, address, addresses: state.addresses }) : [];
}

function unreachableFinding(
  { name, connection }: MachineToCheck,
  error: unknown,
  settings: Settings,
): PreflightFinding {
  const { step, cause, code = 'failed', fix: knownFix } = failureFieldsOf(error);
  const isDown = UNREACHABLE_CODES.includes(code);
  const fix = knownFix ?? `${isDown ? 'start the machine' : 'correct this on the machine'}, then run it again`;
  // A stopped instance on AWS has no public address, so its host is empty, and a hint about firewalls would mislead.
  const hint = code === 'unreachable' && connection.host !== '' ? settings.unreachableHint : undefined;
  return {
    subject: name,
    severity: 'error',
    cause: `${step} failed: ${cause}`,
    why: 'the machine can’t be set up',
    fix: hint === undefined ? fix : `${fix}; ${hint}`,
  };
}

function failureFieldsOf(error: unknown): Omit<FailureParts, 'subject'> {
  if (error instanceof StepError) return error.parts;
  if (!(error instanceof TimeLimitError)) return { step: 'checking the machine', cause: messageOf(error) };
  return { step: 'connecting over SSH', cause: `no answer within ${error.seconds} s`, code: 'unreachable' };
}

/** Prints something if Docker runs. Asking its socket would start it. */
const IS_RUNNING = 'grep -lsx dockerd /proc/[0-9]*/comm';

/**
 * @returns the state of the engine; undefined if none runs
 * @throws StepError with the cause, such as a missing docker client where sshd doesn't forward the socket
 */
export async function checkEngineAccess(
  ssh: SshConnection,
  state: MachineState,
  signal: AbortSignal,
): Promise<ApiInfo | undefined> {
  // No error for a user who isn't root: another finding reports that.
  if (!state.programs.has('dockerd') || !state.isRoot) return undefined;
  const { stdout } = await ssh.exec(IS_RUNNING, { step: 'looking for Docker', signal, timeoutSeconds: 60 });
  return stdout === '' ? undefined : new EngineApi(ssh).info({ signal });
}
