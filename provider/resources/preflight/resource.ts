/**
 * `swarm:index:Preflight`: checks that the machines of an environment can form a swarm, before anything else happens on
 * them. Changes nothing on them. A machine is checked once, and again if it or the settings change.
 *
 * The other resources on the machines depend on Preflight, so it also fills `run` with the list of machines for them.
 */
import { isIPv4 } from 'node:net';
import { dockerArchitecture } from '../../../core/docker/architectures';
import { Failure, isConnectionFailure, withFix } from '../../../core/errors';
import { isPublicAddress } from '../../../core/ip-addresses';
import { machineEncoding } from '../../../core/state/machine-encoding';
import { UNKNOWN } from '../../../core/state/values';
import { checkAddress } from '../../../core/swarm/membership/rules';
import { chooseAdvertiseAddress } from '../../../core/swarm/preflight/advertise-address';
import { engineVersionFindings } from '../../../core/swarm/preflight/engine-versions';
import { hasDocker, hasErrors, type MachineState, type PreflightFinding } from '../../../core/swarm/preflight/machine';
import { countOf, findingsTable } from '../../../core/swarm/preflight/table';
import { SHORT_TIMEOUTS } from '../../../operations/access/limits';
import {
  type CheckFailure,
  type CheckResult,
  type Diff,
  type Existing,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import { assertNotImported, machineFailures, getResolved, sshAddressOf, toCheckFailure } from '../../run/inputs';
import { PowerCheck } from '../../run/outages/power-check';
import { type Run } from '../../run/run';
import { membersAmong } from '../host/member';
import { checkConnections, type ProbedMachine } from './connection-check';
import { checkDepartures } from './departures';
import { expectedToFind, preflightChanges, machinesToCheck } from './diff';
import { examineWithEncryption } from './encryption';
import { examine, type PreflightResult, withPreviousAddress } from './examine';
import { assertGuestsKept } from './guests';
import { assertNoNodeShutOut } from './new-firewall';
import { LossCheck, refuseDuringRestore } from './loss-check';
import { readState } from './machine-state';
import {
  knownSettings,
  settingsOf,
  withMeasuredMtu,
  type FoundMachine,
  type PreflightInputs,
  type PreflightMachine,
  type PreflightOutputs,
} from './properties';
import { assertCarefulTakeover, inspectNewMachines } from './takeover';

/** Machines that have passed preflight. The id of the resource is fixed, as an environment has only one. */
export class PreflightResource implements Resource<PreflightInputs, PreflightOutputs> {
  readonly token = 'swarm:index:Preflight';
  readonly stateEncoding = machineEncoding;
  private isRefreshed = false;

  constructor(
    private readonly run: Pick<
      Run,
      'access' | 'checked' | 'downNodes' | 'environment' | 'failures' | 'firstContact' | 'images' | 'state'
    >,
    private readonly power = new PowerCheck(run.access),
    private readonly loss = new LossCheck(run),
  ) {}

  check({ machines, volumes, encryptedNetworks, portCheck }: PreviewInputs<PreflightInputs>): CheckResult {
    this.run.checked.markAsUpdate();
    const known = getResolved(machines) ?? [];
    this.run.environment.recordDeclaration({
      machines: known,
      machineCount: Array.isArray(machines) ? machines.length : undefined,
      hasEncryptedNetworks: getResolved(encryptedNetworks),
      portCheck: getResolved(portCheck),
      volumePolicies: getResolved(volumes),
    });
    this.run.firstContact.managers = managersAmong(known);
    for (const address of sshAddressesOf(machines)) this.run.firstContact.sshAddresses.add(address);
    this.run.downNodes.managers = managersAmong(known);
    this.run.images.declare(known);
    return { failures: [...machineFailures(machines, 'machines'), ...addressFailures(machines)] };
  }

  /**
   * Runs in every run, also without changes. Refuses it during an unfinished restore, if the swarm is lost, if a new
   * firewall would shut nodes out, or if guests would lose the swarm. `intent`, the program's summary of the
   * environment, is missing in a preview, so these checks are skipped there.
   */
  async verify(
    old: Existing<PreflightInputs, PreflightOutputs>,
    news: PreviewInputs<PreflightInputs>,
    context: OperationContext,
  ): Promise<void> {
    if (this.run.firstContact.intent) refuseDuringRestore(context.agreements);
    const machines = getResolved(news.machines);
    if (!machines || old.outputs.areOff) return;
    this.run.downNodes.managers = withFormerManagers(machines, old.inputs.machines);
    const warning = await this.loss.check(old.inputs.machines, machines, context);
    await assertNoNodeShutOut(this.run, old, machines, context);
    await assertGuestsKept(this.run, old.inputs, context);
    // The warning about the managers is left out if something else reports the same: a refresh, the command at the end
    // of its run (it sets `report`), or the update of this resource.
    const isReportedElsewhere =
      this.isRefreshed || context.report !== undefined || Object.keys(preflightChanges(old, news)).length > 0;
    if (warning && !isReportedElsewhere) context.warn(warning);
  }

  diff(old: Existing<PreflightInputs, PreflightOutputs>, news: PreviewInputs<PreflightInputs>): Diff {
    this.run.checked.markAsUpdate();
    this.run.environment.recordPassedEarlier(Object.keys(old.outputs.found));
    const settings = knownSettings(news, old.outputs.settings);
    if (settings) this.run.environment.recordEncryption(settings.encryptedNetworks);
    const changes = preflightChanges(old, news);
    if (Object.keys(changes).length === 0) this.declare(news.machines, old.outputs.found);
    return { changes };
  }

  preview(
    news: PreviewInputs<PreflightInputs>,
    old?: Existing<PreflightInputs, PreflightOutputs>,
  ): WithUnknowns<PreflightOutputs> {
    const isSame = old !== undefined && Object.keys(preflightChanges(old, news)).length === 0;
    if (isSame) return old.outputs;
    const found = expectedToFind(news.machines, old?.outputs);
    this.run.environment.recordExpectedFindings(old?.outputs.found ?? {}, membersAmong(news.machines, found));
    return { found, settings: knownSettings(news, old?.outputs.settings) ?? UNKNOWN };
  }

  async create(inputs: PreflightInputs, context: OperationContext): Promise<{ id: string; outputs: PreflightOutputs }> {
    refuseDuringRestore(context.agreements);
    return { id: 'preflight', outputs: await this.checkMachines(inputs, undefined, context) };
  }

  async update(
    old: Existing<PreflightInputs, PreflightOutputs>,
    inputs: PreflightInputs,
    context: OperationContext,
  ): Promise<PreflightOutputs> {
    const checkLoss = (): Promise<unknown> => this.loss.check(old.inputs.machines, inputs.machines, context);
    // A refresh has found all managers off, so `verify` has skipped its checks. They follow here, if a manager is on.
    if (old.outputs.areOff) {
      const hints = [inputs.unreachableHint, this.run.firstContact.intent && (await this.loss.hint(context))];
      await this.power.assertSomeOn(
        managersAmong(inputs.machines),
        context,
        hints.filter(Boolean).join('; ') || undefined,
      );
      await checkLoss();
    }
    const outputs = await this.checkMachines(inputs, old, context);
    // New machines have booted by now.
    await checkLoss();
    if (old.outputs.areOff) await assertNoNodeShutOut(this.run, old, inputs.machines, context);
    await checkDepartures(this.run.access, old, { inputs, outputs }, context);
    return outputs;
  }

  /** Machines that can't be reached keep their result; their engines and nodes report them. */
  async read(
    old: { id: string; inputs: Partial<PreflightInputs>; outputs: Partial<PreflightOutputs> },
    context: OperationContext,
  ): Promise<{ id: string; inputs: Partial<PreflightInputs>; outputs: PreflightOutputs }> {
    const { inputs } = old;
    assertNotImported(this.token, inputs);
    this.isRefreshed = true;
    const { found, settings } = old.outputs as PreflightOutputs;
    // Former managers count too: after a run that refused to change the managers, the inputs name only the new ones.
    const managers = inputs.machines.filter(({ name, role }) => [role, found[name]?.role].includes('manager'));
    if (await this.power.areAllOff(managers, context)) {
      return { ...old, outputs: { found, settings, areOff: true } };
    }
    const answering: ProbedMachine[] = [];
    const checks = Object.entries(found).map(async ([name, before]): Promise<[string, FoundMachine]> => {
      const machine = inputs.machines.find((one) => one.name === name);
      if (!machine) return [name, before];
      const connection = { ...machine.connection, ...SHORT_TIMEOUTS };
      try {
        const ssh = await this.run.downNodes.logIn({ name, connection }, context);
        const state = await readState(ssh, settings, context.signal);
        const address = addressNow(machine, before, state, context);
        answering.push({ machine, isNew: false, ssh, choice: { address }, reachableAt: address, state });
        return [name, { ...before, ...describeState(state), address }];
      } catch (error) {
        if (context.signal.aborted || !isConnectionFailure(error)) throw error;
        return [name, before];
      }
    });
    const results = await Promise.all(checks);
    const { findings, mtus } = await checkConnections(answering, { ...settings, setupOpensPorts: false }, context);
    const warnings = findings.filter(({ severity }) => severity === 'warning');
    this.reportFindings(inputs.machines, warnings, context);
    const measured = results.map(([name, result]): [string, FoundMachine] => [
      name,
      withMeasuredMtu(result, mtus.get(name)),
    ]);
    return { ...old, outputs: { found: Object.fromEntries(measured), settings } };
  }

  async delete(): Promise<void> {
    return Promise.resolve();
  }

  /** @throws Failure if a machine that has not passed before does not pass */
  private async checkMachines(
    inputs: PreflightInputs,
    old: Existing<PreflightInputs, PreflightOutputs> | undefined,
    context: OperationContext,
  ): Promise<PreflightOutputs> {
    const { machines, setupOpensPorts = false } = inputs;
    const before = old?.outputs;
    let settings = settingsOf(inputs, before?.settings);
    const namesToCheck = machinesToCheck(inputs, old);
    const found = new Map(Object.entries(before?.found ?? {}));
    if (namesToCheck.size > 0) {
      const toCheck = machines.map((machine) => withPreviousAddress(machine, before));
      const examineFor = (encryptedNetworks: boolean): Promise<PreflightResult> =>
        examine(
          this.run.access,
          toCheck,
          namesToCheck,
          { ...inputs, ...settings, encryptedNetworks, setupOpensPorts },
          context,
        );
      const examination = await examineWithEncryption(inputs, settings.encryptedNetworks, before, examineFor);
      const { examined, findings, states, addresses, mtus, encryptedNetworks } = examination;
      settings = { ...settings, encryptedNetworks };
      // The owner of the machines is checked before any finding is shown: the fix of a finding must not lead anybody to
      // change another environment's machine.
      const newMachines = await inspectNewMachines(this.run, examined, old, context);
      // The versions of Docker are only compared for encrypted networks, on which some versions can't reach each other.
      const engine = settings.encryptedNetworks ? this.run.firstContact.intent?.engine : undefined;
      const engines = newMachines.newcomers.map(({ name, state, info }) => {
        return { name, distribution: state.distribution, hasDocker: hasDocker(state), info };
      });
      this.reportFindings(machines, [...findings, ...(engine ? engineVersionFindings(engines, engine) : [])], context);
      await assertCarefulTakeover(this.run, newMachines, machines, context);
      for (const { name, role, connection } of machines) {
        const [state, address] = [states.get(name), addresses.get(name)];
        if (!namesToCheck.has(name) || !state || !address) continue;
        found.set(name, { address, role, hostKey: connection.hostKey, ...describeState(state) });
      }
      // An MTU may only fall here: a machine that has passed before was measured against only some of the others.
      for (const [name, measured] of mtus) {
        const machine = found.get(name);
        if (machine && measured.mtu <= (machine.mtu ?? Infinity)) found.set(name, withMeasuredMtu(machine, measured));
      }
    }
    const declaredNames = new Set(machines.map(({ name }) => name));
    const outputs = { found: Object.fromEntries([...found].filter(([name]) => declaredNames.has(name))), settings };
    this.declare(machines, outputs.found);
    this.run.environment.recordEncryption(settings.encryptedNetworks);
    return outputs;
  }

  /** Tells the other resources of this run about the machines. */
  private declare(machines: PreviewInputs<PreflightInputs>['machines'], found: PreflightOutputs['found']): void {
    this.run.environment.recordFindings(found, membersAmong(machines, found));
  }

  /** Shows the findings as a table. @throws Failure if one of them is an error */
  private reportFindings(
    machines: readonly PreflightMachine[],
    findings: readonly PreflightFinding[],
    context: OperationContext,
  ): void {
    if (hasErrors(findings)) {
      const refusal = refusalOf(findings);
      // Other resources don't have to wait for any of these machines.
      for (const { name } of machines) this.run.failures.record('machine', name, refusal.message);
      throw refusal;
    }
    if (findings.length === 0) return;
    const table = `results of preflight:\n\n${findingsTable(findings)}`;
    if (findings.some(({ severity }) => severity === 'warning')) context.warn(table);
    else context.info(table);
  }
}

function refusalOf(findings: readonly PreflightFinding[]): Failure {
  return new Failure({
    cause: `preflight found ${countOf(findings, 'error')}; no machine was changed\n\n${findingsTable(findings)}`,
  });
}

/**
 * Returns the advertise address. It stays the same while the machine has it. A new one is only chosen if none is
 * declared and the choice is clear.
 */
function addressNow(
  { name, address, connection }: PreflightMachine,
  before: FoundMachine,
  { addresses }: MachineState,
  context: OperationContext,
): string {
  if (address !== undefined) return before.address;
  const choice = chooseAdvertiseAddress(addresses, connection.host, before.address);
  if ('address' in choice) return choice.address;
  context.warn(
    withFix(`${name} no longer has its advertise address ${before.address}, and ${choice.cause}`, choice.fix),
  );
  return before.address;
}

function describeState(
  state: MachineState,
): Pick<FoundMachine, 'sshPort' | 'kernelVersion' | 'architecture' | 'distribution' | 'isPublic'> {
  const { sshPort, kernel: kernelVersion, distribution, addresses = [] } = state;
  return {
    ...(sshPort !== undefined && { sshPort }),
    kernelVersion,
    architecture: dockerArchitecture(state),
    distribution,
    isPublic: addresses.some(({ address }) => isIPv4(address) && isPublicAddress(address)) || undefined,
  };
}

/** Checks addresses that were outputs of other resources in the program, before any machine is changed. */
function addressFailures(machines: PreviewInputs<PreflightInputs>['machines']): CheckFailure[] {
  if (machines === UNKNOWN) return [];
  return machines.flatMap((machine, index) => {
    const address = machine === UNKNOWN ? undefined : getResolved(machine.address);
    return address === undefined ? [] : checkAddress(address, `machines[${index}].address`).map(toCheckFailure);
  });
}

function sshAddressesOf(machines: PreviewInputs<PreflightInputs>['machines']): string[] {
  if (machines === UNKNOWN) return [];
  const known = machines.filter((machine) => machine !== UNKNOWN);
  return known.map(({ connection }) => sshAddressOf(connection)).filter((address) => address !== undefined);
}

/**
 * Returns the managers, followed by the former ones. A worker that is to replace the only manager can't answer for the
 * swarm before its promotion, but the former manager can.
 */
function withFormerManagers(
  machines: readonly PreflightMachine[],
  former: readonly PreflightMachine[],
): PreflightMachine[] {
  const managers = managersAmong(machines);
  return [...managers, ...managersAmong(former).filter((old) => !managers.some(({ name }) => name === old.name))];
}

function managersAmong(machines: readonly PreflightMachine[]): PreflightMachine[] {
  return machines.filter(({ role }) => role === 'manager');
}
