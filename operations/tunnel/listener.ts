/**
 * The local end of the command `tunnel`: listens on a port of this computer, and hands each connection to a callback.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { Failure, messageOf } from '../../core/errors';

/** The only address that a tunnel listens on. */
export const LOOPBACK = '127.0.0.1';

export class TunnelListener {
  private readonly sockets = new Set<Socket>();
  /** Allows half-open connections, as a client may end its request and still wait for the answer. */
  private readonly server = createServer({ allowHalfOpen: true, noDelay: true });

  /**
   * @param forward passes a connection on, and resolves when its other end has closed
   * @param onFailure called if `forward` throws; the client's connection is reset then
   */
  constructor(forward: (socket: Socket) => Promise<void>, onFailure: (error: unknown) => void) {
    this.server.on('connection', (socket) => {
      this.sockets.add(socket);
      // A client that resets its connection is no error of the tunnel.
      socket.on('error', () => undefined).once('close', () => this.sockets.delete(socket));
      forward(socket).then(
        () => socket.end().resume(),
        (error: unknown) => {
          if (socket.destroyed) return;
          onFailure(error);
          socket.resetAndDestroy();
        },
      );
    });
  }

  /** Listens on the first of the ports that is free and allowed; 0 stands for any. @returns the port */
  async listen(port: number, ...fallbacks: number[]): Promise<number> {
    try {
      await once(this.server.listen(port, LOOPBACK), 'listening');
      return (this.server.address() as AddressInfo).port;
    } catch (error) {
      const [next, ...rest] = fallbacks;
      if (next !== undefined) return this.listen(next, ...rest);
      const causes: Partial<Record<string, string>> = { EADDRINUSE: 'it is in use', EACCES: 'only root may use it' };
      const cause = causes[(error as NodeJS.ErrnoException).code ?? ''] ?? messageOf(error);
      const fix = 'choose another local port, or name none';
      throw new Failure({ cause: `port ${port} of this computer can't be opened: ${cause}`, fix }, { cause: error });
    }
  }

  close(): void {
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }
}
