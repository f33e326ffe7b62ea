/**
 * Runs work on the machine of a node, as to find out why a task fails there. The machine may be unreachable, and the
 * environment may have no login for it.
 */
import { type Agreements } from '../../core/agreements';
import type { ApiNode } from '../../core/docker/types';
import { Failure } from '../../core/errors';
import { nameOf } from '../../core/swarm/nodes';
import { within } from '../../core/time-limit';
import type { ConnectedMachine, RunOnManager } from './access';
import type { Logins } from './registry-logins';

/** The access that finding the cause of a failure needs. */
export interface Investigation {
  /** For commands in fixes. */
  environment: string;
  agreements: Agreements;
  onManager: RunOnManager;
  /** Connects to a node. @returns undefined if the environment has no login for it */
  machineOf: (node: ApiNode) => Promise<ConnectedMachine | undefined>;
  logins: Logins;
  signal: AbortSignal;
}

export type NodeAccess = Pick<Investigation, 'machineOf' | 'signal'>;

/** Default time limit for work on a node: enough for a login, and three tries of five seconds each. */
export const NODE_SECONDS = 30;

/** Works on a node, within a time limit. */
export function onNode<T>(
  node: ApiNode,
  access: NodeAccess,
  work: (machine: ConnectedMachine, signal: AbortSignal) => Promise<T>,
  seconds: number = NODE_SECONDS,
): Promise<T> {
  return within({ signal: access.signal, seconds }, async (signal) => {
    const machine = await access.machineOf(node);
    if (!machine) throw new Failure({ code: 'no-login', cause: `there is no login for ${nameOf(node)}` });
    return work(machine, signal);
  });
}
