/**
 * `swarm:index:StaticAddress`: sets the fixed address of a machine. The address is tried first: if the machine can't be
 * reached at it, the machine restores its old settings by itself.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, StepError } from '../../../core/errors';
import { type Connection } from '../../../core/ssh/connection';
import { ConnectionPool } from '../../../core/ssh/pool';
import { scriptCall } from '../../../core/ssh/script';
import { checkAddressSettings, networkSection, type AddressSettings } from '../../../core/static-address';
import { type Access } from '../../../operations/access/access';
import {
  type CheckResult,
  type Diff,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import {
  assertNotImported,
  connectionFailures,
  deepDiff,
  toCheckFailure,
  identityDiff,
  getResolved,
  valueDiff,
} from '../../run/inputs';
import { addressChangeError } from '../node/decide';
import script from './configure.sh';
import { type ReachedHost, SINGLE_ATTEMPT, findMachine } from './find';

export interface StaticAddressInputs extends AddressSettings {
  /** Name of the machine. */
  name: string;
  /** The connection at the new address. */
  connection: Connection;
  /** Address at which the machine answers until it has the new one. Default: the new one. */
  foundAt?: string;
  /** Default: the interface of the current connection. */
  interface?: string;
}

export interface StaticAddressOutputs {
  name: string;
  /** The address, once the machine has it. */
  address: string;
}

const RETRY_MS = 1000;
/** Timeout in seconds for the script, whose steps take a few seconds at most. */
const EXEC_SECONDS = 30;
/** Seconds until the settings are applied or reverted, in addition to the trial. */
const CHANGE_SECONDS = 5;

/**
 * What configure.sh does. `try` applies the settings for the time of the trial, `keep` makes them permanent, and `look`
 * only shows that the machine answers.
 */
type Action = 'try' | 'keep' | 'look';

/** A fixed address. The id of the resource is the name of the machine. */
export class StaticAddressResource implements Resource<StaticAddressInputs, StaticAddressOutputs> {
  readonly token = 'swarm:index:StaticAddress';

  /** @param trialSeconds how long the machine waits for a connection to its new address */
  constructor(
    private readonly access: Access,
    private readonly trialSeconds = 60,
  ) {}

  check(inputs: PreviewInputs<StaticAddressInputs>): CheckResult {
    const failures = connectionFailures(inputs.connection, 'connection');
    const { address, prefixLength, gateway, nameservers } = inputs;
    const settings = getResolved({ address, prefixLength, gateway, nameservers });
    if (settings === undefined) return { failures };
    const paths = { address: 'address', prefixLength: 'prefixLength', gateway: 'gateway', nameservers: 'nameservers' };
    const problems = checkAddressSettings(settings as AddressSettings, paths);
    return { failures: [...failures, ...problems.map(toCheckFailure)] };
  }

  diff(
    { inputs, outputs }: Existing<StaticAddressInputs, StaticAddressOutputs>,
    news: PreviewInputs<StaticAddressInputs>,
  ): Diff {
    const settings = (['address', 'prefixLength', 'gateway', 'interface'] as const).map((field) =>
      valueDiff(field, inputs[field], news[field]),
    );
    return {
      changes: {
        ...valueDiff('name', outputs.name, news.name, { replace: true }),
        ...(Object.assign({}, ...settings) as Diff['changes']),
        ...deepDiff('nameservers', inputs.nameservers, news.nameservers),
        ...identityDiff(inputs.connection, news.connection),
      },
    };
  }

  preview({ name, address }: PreviewInputs<StaticAddressInputs>): WithUnknowns<StaticAddressOutputs> {
    return { name, address };
  }

  async create(
    inputs: StaticAddressInputs,
    context: OperationContext,
  ): Promise<{ id: string; outputs: StaticAddressOutputs }> {
    const { name, address, foundAt } = inputs;
    const reached = await findMachine(this.access, inputs, foundAt, context);
    context.status(`setting the address ${address}`);
    const outcome = await this.run(reached, 'try', inputs, context);
    // The script prints `manager <address>` instead of changing the address of a running manager, and `settled` if
    // the settings are permanent already.
    const managerAddress = /^manager (.*)/.exec(outcome)?.[1];
    if (managerAddress !== undefined) throw addressChangeError(name, managerAddress, address);
    if (outcome !== 'settled') await this.settle(inputs, reached.host, context);
    return { id: name, outputs: { name, address } };
  }

  /** Returns the old outputs: all other resources use this address, and would fail if the machine had another one. */
  async read(
    old: Found<StaticAddressInputs, Partial<StaticAddressOutputs>>,
  ): Promise<Found<StaticAddressInputs, StaticAddressOutputs>> {
    assertNotImported(this.token, old.inputs);
    return Promise.resolve({ ...old, outputs: old.outputs as StaticAddressOutputs });
  }

  async update(
    old: Existing<StaticAddressInputs, StaticAddressOutputs>,
    inputs: StaticAddressInputs,
    context: OperationContext,
  ): Promise<StaticAddressOutputs> {
    // Until the change, the machine has its old address.
    const foundAt = inputs.foundAt ?? old.inputs.connection.host;
    return (await this.create({ ...inputs, foundAt }, context)).outputs;
  }

  /** The machine keeps its address, as it could not be reached without one. */
  async delete(): Promise<void> {
    return Promise.resolve();
  }

  /**
   * Makes the new settings permanent once the machine answers.
   * @throws StepError after the old settings are restored
   */
  private async settle(inputs: StaticAddressInputs, before: string, context: OperationContext): Promise<void> {
    const { address, connection } = inputs;
    const deadline = Date.now() + this.trialSeconds * 1000;
    let cause = '';
    do {
      await sleep(RETRY_MS, undefined, { signal: context.signal });
      try {
        if ((await this.runOnNewConnection({ ...connection, ...SINGLE_ATTEMPT }, 'keep', inputs, context)) === 'kept')
          return;
      } catch (error) {
        context.signal.throwIfAborted();
        cause = error instanceof StepError ? error.parts.cause : messageOf(error);
        context.status(`waiting for an answer at ${address}`);
      }
    } while (Date.now() < deadline);
    context.status('waiting until it has restored its old settings');
    await sleep(CHANGE_SECONDS * 1000, undefined, { signal: context.signal });
    const isBack = await this.runOnNewConnection({ ...connection, host: before }, 'look', inputs, context).then(
      () => true,
      () => false,
    );
    throw this.failure(inputs, before, cause, isBack);
  }

  private failure({ name, address }: StaticAddressInputs, before: string, cause: string, isBack: boolean): StepError {
    const lost = `it could not be reached at ${address} within ${this.trialSeconds} s (${cause})`;
    const settings = 'correct its address, prefixLength, gateway or interface';
    return new StepError({
      subject: name,
      step: `setting the address ${address}`,
      cause: isBack
        ? `${lost}; it has restored its old settings and answers at ${before}`
        : `${lost}, and can no longer be reached at ${before} either`,
      fix: isBack ? settings : `restart the machine, which restores its old settings; then ${settings}`,
    });
  }

  /** Uses a new connection, as an existing one does not prove that the machine can be reached. */
  private async runOnNewConnection(
    connection: Connection,
    action: Action,
    inputs: StaticAddressInputs,
    context: OperationContext,
  ): Promise<string> {
    const pool = new ConnectionPool();
    try {
      const ssh = await pool.get(inputs.name, connection, { signal: context.signal });
      return await this.run({ ssh, host: connection.host }, action, inputs, context);
    } finally {
      await pool.close();
    }
  }

  private async run(
    { ssh, host: reachedAt }: ReachedHost,
    action: Action,
    inputs: StaticAddressInputs,
    { signal }: OperationContext,
  ): Promise<string> {
    const { name, address } = inputs;
    const variables = {
      ACTION: action,
      ADDRESS: address,
      INTERFACE: inputs.interface ?? '',
      REACHED_AT: reachedAt,
      SECTION: networkSection(inputs).trimEnd(),
      TRIAL_SECONDS: String(this.trialSeconds),
    };
    const { command, stdin } = scriptCall({ shell: 'sh', text: script, variables });
    const { code, stdout, stderr } = await ssh.exec(command, { stdin, signal, timeoutSeconds: EXEC_SECONDS });
    if (code === 0) return stdout.trim();
    throw new StepError({
      subject: name,
      step: `setting the address ${address}`,
      cause: stderr,
      fix: 'nothing was changed; correct the network settings in the environment file or on the machine',
    });
  }
}
