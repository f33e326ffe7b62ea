/** `swarm:index:HostKey`: the trusted SSH host key of a machine, declared or recorded on first contact. */
import { writeFile } from 'node:fs/promises';
import * as path from 'node:path';
import { isConnectionFailure, withFix } from '../../../core/errors';
import { readText } from '../../../core/read-text';
import { type Connection } from '../../../core/ssh/connection';
import {
  fingerprint,
  formatHostKey,
  isLastResort,
  NO_HOST_KEY,
  parseHostKey,
  type PublicHostKey,
} from '../../../core/ssh/keys/host-key';
import { UNKNOWN } from '../../../core/state/values';
import { type Access } from '../../../operations/access/access';
import { SHORT_TIMEOUTS } from '../../../operations/access/limits';
import {
  type CheckFailure,
  type CheckResult,
  type Diff,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import { assertNotImported, connectionFailures, getResolved, isResolved, valueDiff } from '../../run/inputs';

export interface HostKeyInputs {
  /** Name of the machine. */
  name: string;
  /** Has no login, as nobody logs in to the machine for this; its jump host has one. */
  connection: Pick<Connection, 'host' | 'port' | 'proxy' | 'dialErrorLimit' | 'client' | 'user' | 'knownHostsFile'>;
  /** Trusted keys; the first one is recorded. Default: none, so that the key on first contact is trusted. */
  known?: string[];
}

export interface HostKeyOutputs {
  name: string;
  /** `ssh-ed25519 AAAA…`; {@link NO_HOST_KEY} until the machine has presented one. */
  hostKey: string;
  /** In the format of `ssh-keygen -l`. */
  fingerprint: string;
}

/** The id of the resource is the name of the machine. A recorded key is only replaced if the user asks for it. */
export class HostKeyResource implements Resource<HostKeyInputs, HostKeyOutputs> {
  readonly token = 'swarm:index:HostKey';

  constructor(private readonly access: Access) {}

  check({ connection, known = [] }: PreviewInputs<HostKeyInputs>): CheckResult {
    const proxy = connection === UNKNOWN ? undefined : connection.proxy;
    const bad = (getResolved(known) ?? []).filter((key) => !parseHostKey(key));
    const failures = bad.map((key): CheckFailure => {
      return { property: 'known', reason: `${key} is not a public key such as \`ssh-ed25519 AAAA…\`` };
    });
    return { failures: [...failures, ...(proxy ? connectionFailures(proxy, 'connection.proxy') : [])] };
  }

  /**
   * The key is updated if none is recorded yet, or if keys are declared and the recorded key isn't among them, or is an
   * RSA key while a better one is declared. A new address is no change: a machine with the same key is the same
   * machine.
   */
  diff({ outputs }: Existing<HostKeyInputs, HostKeyOutputs>, { name, known = [] }: PreviewInputs<HostKeyInputs>): Diff {
    const isRecorded = outputs.hostKey !== NO_HOST_KEY;
    const isStillTrusted =
      known === UNKNOWN ||
      known.length === 0 ||
      (known.includes(outputs.hostKey) && !hasBetter(known, outputs.hostKey));
    return {
      changes: {
        ...valueDiff('name', outputs.name, name, { replace: true }),
        ...(isRecorded && isStillTrusted ? {} : { hostKey: { kind: 'update', input: false } as const }),
      },
    };
  }

  preview({ name, known }: PreviewInputs<HostKeyInputs>): WithUnknowns<HostKeyOutputs> {
    const declared = parseIfGiven(getResolved(known)?.[0]);
    return declared && isResolved(name)
      ? outputsOf(name, declared.blob)
      : { name, hostKey: UNKNOWN, fingerprint: UNKNOWN };
  }

  /** An unreachable machine causes no error here: Preflight reports the problems of all machines together. */
  async create(inputs: HostKeyInputs, context: OperationContext): Promise<{ id: string; outputs: HostKeyOutputs }> {
    const { name, connection, known } = inputs;
    const trusted = parseIfGiven(known?.[0]) ?? readJournal(name);
    if (trusted) return { id: name, outputs: outputsOf(name, trusted.blob) };
    context.status(`connecting to ${connection.host}`);
    const shown = await this.access.hostKeyOf(inputs, context).catch((error: unknown) => {
      if (context.signal.aborted || !isConnectionFailure(error)) throw error;
      return undefined;
    });
    if (!shown) return { id: name, outputs: { name, hostKey: NO_HOST_KEY, fingerprint: NO_HOST_KEY } };
    const outputs = outputsOf(name, shown);
    await writeJournal(name, outputs.hostKey);
    context.info(
      `${name}: recorded its host key on first contact: ${outputs.fingerprint}; ` +
        'to verify it, run `ssh-keygen -l -f` on the machine for /etc/ssh/ssh_host_*_key.pub',
    );
    return { id: name, outputs };
  }

  /** Warns if the machine presents another key, but keeps the recorded one. Ignores an unreachable machine. */
  async read(
    old: Found<HostKeyInputs, Partial<HostKeyOutputs>>,
    context: OperationContext,
  ): Promise<Found<HostKeyInputs, HostKeyOutputs>> {
    const { inputs } = old;
    assertNotImported(this.token, inputs);
    const outputs = old.outputs as HostKeyOutputs;
    if (outputs.hostKey === NO_HOST_KEY) return { ...old, outputs };
    try {
      const withShortTimeouts = { name: outputs.name, connection: { ...inputs.connection, ...SHORT_TIMEOUTS } };
      const shown = await this.access.hostKeyOf(withShortTimeouts, context, parseIfGiven(outputs.hostKey));
      if (formatHostKey(shown) !== outputs.hostKey) context.warn(otherKeyWarning(outputs, shown, context.urn));
    } catch (error) {
      if (context.signal.aborted || !isConnectionFailure(error)) throw error;
    }
    return { ...old, outputs };
  }

  /** Only called if there is no key yet, or if another one is declared. */
  async update(_old: unknown, inputs: HostKeyInputs, context: OperationContext): Promise<HostKeyOutputs> {
    return (await this.create(inputs, context)).outputs;
  }

  async delete(): Promise<void> {
    return Promise.resolve();
  }
}

/**
 * Returns true if a better key than the recorded RSA key is declared: the official plugin `command` may not connect
 * with RSA only.
 */
function hasBetter([first]: readonly WithUnknowns<string>[], recorded: string): boolean {
  return isLastResort(recorded) && first !== UNKNOWN && !isLastResort(first);
}

function outputsOf(name: string, blob: Buffer): HostKeyOutputs {
  return { name, hostKey: formatHostKey(blob), fingerprint: fingerprint(blob) };
}

function parseIfGiven(hostKey: string | undefined): PublicHostKey | undefined {
  return hostKey === undefined ? undefined : parseHostKey(hostKey);
}

function otherKeyWarning({ name, fingerprint: recorded }: HostKeyOutputs, shown: Buffer, urn: string): string {
  return withFix(
    `${name}: its host key ${fingerprint(shown)} differs from the recorded one, ${recorded}; no connection is made`,
    'if the machine was reinstalled, `up` takes its new key from hostKey in the environment file or from known_hosts, ' +
      `or record it again: pulumi up --replace '${urn}'; otherwise someone may be intercepting the connection`,
  );
}

/**
 * Returns the key that a killed run has recorded for a machine. Pulumi may not have stored it, so each new key is also
 * written to the journal, a folder that the command names in SWARM_JOURNAL. Plain Pulumi has no journal.
 */
function readJournal(machine: string): PublicHostKey | undefined {
  const file = fileOf(machine);
  const read = file === undefined ? undefined : readText(file);
  return read && 'text' in read ? parseHostKey(read.text) : undefined;
}

/** Writes a key to the journal, and flushes it to the disk. Does nothing in runs without a journal. */
async function writeJournal(machine: string, hostKey: string): Promise<void> {
  const file = fileOf(machine);
  if (file !== undefined) await writeFile(file, hostKey, { flush: true });
}

function fileOf(machine: string): string | undefined {
  const folder = process.env.SWARM_JOURNAL;
  return folder ? path.join(folder, `${encodeURIComponent(machine)}.pub`) : undefined;
}
