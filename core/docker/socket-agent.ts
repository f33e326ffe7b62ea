/**
 * HTTP agents for the sockets of remote engines, with connections that are reused between calls.
 *
 * A connection reaches the socket in one of two ways. It is "forwarded" by the SSH server itself. Or, if the login
 * needs sudo or the server doesn't forward it, it is "relayed" by a process that is started on the machine.
 */
import { Agent } from 'node:http';
import { type Duplex } from 'node:stream';
import { type SshConnection } from '../ssh/session';
import { CallLimiter } from './call-limiter';
import { SharedReads } from './shared-reads';

/** Opens connections to Unix sockets of a machine. */
export type SocketOpener = Pick<SshConnection, 'openUnixSocket'> &
  Partial<Pick<SshConnection, 'relaysSockets' | 'closed'>>;

/**
 * Connections to keep. A forwarded one takes a round trip to open, and a stack is read with five requests at once.
 * A relayed one starts sudo and a docker client, which takes a slow machine seconds, but it also takes their memory
 * and one of few SSH sessions.
 */
const KEPT = { forwarded: 5, relayed: 3 };

/** Seconds without a free relayed connection after which another one is opened. */
const PATIENCE_SECONDS = 1;

/**
 * Methods that Agent calls on a TCP socket to keep it. An SSH channel has no timers and doesn't keep the process alive.
 */
const LIKE_TCP = { setKeepAlive: ignore, setTimeout: ignore, ref: ignore, unref: ignore };

function ignore(): void {
  return;
}

/** Connects to a Unix socket of a machine. Closes with the SSH connection, which has its own keepalives. */
class SocketAgent extends Agent {
  /** @param isKept true to reuse connections for later calls */
  constructor(
    private readonly opener: SocketOpener,
    private readonly path: string,
    isKept: boolean,
  ) {
    super({ keepAlive: isKept, maxFreeSockets: KEPT.forwarded });
  }

  /** Called by Agent if it has no idle connection. */
  override createConnection(_options: unknown, created: (error: Error | null, socket: Duplex) => void): undefined {
    this.opener.openUnixSocket(this.path).then(
      (socket) => {
        if (this.opener.relaysSockets) this.maxFreeSockets = KEPT.relayed;
        // Agent forgets an idle connection when it closes, which an SSH channel doesn't do by itself at its end.
        socket.once('end', () => socket.destroy());
        created(null, Object.assign(socket, LIKE_TCP));
      },
      created as (error: Error) => void,
    );
  }
}

/** The agents for one socket. */
export interface SocketAgents {
  /**
   * Reuses connections: opening one takes two round trips, and closing it another one. With 200 machines, that is a
   * third of the work of a run.
   */
  kept: SocketAgent;
  /**
   * Opens a connection for each call. If a reused connection breaks, it is unknown whether the engine had read the
   * call, so a change couldn't be sent again. Not used for relayed connections, which are too slow to open.
   */
  single: SocketAgent;
  /** Makes calls wait for one of the relayed connections that are kept. */
  turns: CallLimiter;
  /** Merges concurrent reads. */
  reads: SharedReads;
}

const agentsByConnection = new WeakMap<SocketOpener, Map<string, SocketAgents>>();

/** Returns the agents for a socket of a machine: the same ones for every caller that uses the same SSH connection. */
export function socketAgents(opener: SocketOpener, path: string): SocketAgents {
  const ofMachine = agentsByConnection.get(opener) ?? new Map<string, SocketAgents>();
  agentsByConnection.set(opener, ofMachine);
  const agents = ofMachine.get(path) ?? {
    kept: new SocketAgent(opener, path, true),
    single: new SocketAgent(opener, path, false),
    turns: new CallLimiter(KEPT.relayed, PATIENCE_SECONDS),
    reads: new SharedReads(),
  };
  ofMachine.set(path, agents);
  return agents;
}
