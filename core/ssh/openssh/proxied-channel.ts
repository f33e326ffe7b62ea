/**
 * A channel of the SSH connection protocol as a stream, with flow control in both directions (RFC 4254, section 5).
 * The Multiplexer creates it, sends its packets through the control socket of ssh, and calls `receive` with the
 * machine's packets.
 */
import { Duplex, Readable } from 'node:stream';
import { type Fields } from '../fields';
import { type Channel, type SessionTarget } from '../link';
import { type Field, MESSAGE, packet } from './wire';

/**
 * The window (bytes that the machine may send before it has to wait) and the largest packet, as in a session of ssh.
 */
export const WINDOW = 2 * 1024 * 1024;
export const MAX_PACKET = 32 * 1024;

/** The machine's end of a channel. */
interface Peer {
  id: number;
  /** Bytes that it still accepts. */
  window: number;
  maxPacket: number;
}

export class ProxiedChannel extends Duplex implements Channel {
  readonly stderr = new Readable({ read: () => undefined });
  /** Bytes that have arrived since the machine's window was last adjusted. */
  private received = 0;
  private wantsData = true;
  private writing: { rest: Buffer; done: () => void } | undefined;
  private awaitsTerminal: ((isGranted: boolean) => void) | undefined;
  private isClosed = false;
  private hasEnded = false;

  constructor(
    private readonly peer: Peer,
    private readonly sendPacket: (packet: Buffer) => void,
  ) {
    // The exit code may arrive after both directions have ended.
    super({ autoDestroy: false });
  }

  /** Sends a request such as `exec`. If the machine refuses it, the channel closes. */
  request(name: string, ...fields: Field[]): void {
    this.send(MESSAGE.request, name, true, ...fields);
  }

  /** Asks for a terminal with the machine's default modes (RFC 4254, section 6.2). Must be the first request. */
  requestTerminal(
    { type, columns, rows }: NonNullable<SessionTarget['terminal']>,
    done: (isGranted: boolean) => void,
  ): void {
    this.awaitsTerminal = done;
    this.request('pty-req', type, columns, rows, 0, 0, Buffer.of(0));
  }

  setWindow(rows: number, columns: number, height: number, width: number): void {
    this.send(MESSAGE.request, 'window-change', false, columns, rows, width, height);
  }

  close(): void {
    this.destroy();
  }

  receive(type: number, fields: Fields): void {
    switch (type) {
      case MESSAGE.data:
        this.deliver(this, fields.next());
        break;
      case MESSAGE.extendedData:
        fields.number(); // Standard error is the only kind.
        this.deliver(this.stderr, fields.next());
        break;
      case MESSAGE.windowAdjust:
        this.peer.window += fields.number();
        this.flush();
        break;
      case MESSAGE.request:
        this.receiveRequest(fields);
        break;
      case MESSAGE.eof:
        this.endOutputs();
        break;
      case MESSAGE.success:
        this.reportTerminal(true);
        break;
      case MESSAGE.failure:
      case MESSAGE.close:
        this.closedByMachine();
        break;
    }
  }

  /** Closes the stream once what has arrived is read. */
  closedByMachine(): void {
    this.sendClose();
    this.endOutputs();
    if (this.readableEnded) this.destroy();
    else this.once('end', () => this.destroy());
    this.reportTerminal(false);
  }

  override _read(): void {
    this.wantsData = true;
    this.adjustWindow();
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.writing = { rest: chunk, done };
    this.flush();
  }

  override _final(done: () => void): void {
    this.send(MESSAGE.eof);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.sendClose();
    this.endOutputs();
    done(error);
  }

  private deliver(output: Readable, data: Buffer): void {
    if (this.hasEnded || data.length === 0) return;
    this.received += data.length;
    // Only unread standard output makes the machine wait. Both outputs share one window, so unread error output would
    // otherwise block the command.
    if (!output.push(data) && output === this) this.wantsData = false;
    this.adjustWindow();
  }

  private adjustWindow(): void {
    if (!this.wantsData || this.received < WINDOW / 2) return;
    this.send(MESSAGE.windowAdjust, this.received);
    this.received = 0;
  }

  /** Sends as much as the machine accepts. What is written to a closed channel is dropped, as nothing reads it. */
  private flush(): void {
    const { writing, peer } = this;
    if (!writing) return;
    while (writing.rest.length > 0 && !this.isClosed) {
      const size = Math.min(writing.rest.length, peer.window, peer.maxPacket, MAX_PACKET);
      if (size === 0) return;
      peer.window -= size;
      this.send(MESSAGE.data, writing.rest.subarray(0, size));
      writing.rest = writing.rest.subarray(size);
    }
    this.writing = undefined;
    writing.done();
  }

  private receiveRequest(fields: Fields): void {
    const [name, wantsReply] = [fields.next().toString(), fields.byte() !== 0];
    if (name === 'exit-status') this.emit('exit', fields.number());
    if (name === 'exit-signal') this.emit('exit', null, `SIG${fields.next().toString()}`);
    // Every request that wants a reply gets "failure". sshd's keepalive (ClientAliveInterval) accepts any reply.
    if (wantsReply) this.send(MESSAGE.failure);
  }

  private reportTerminal(isGranted: boolean): void {
    const done = this.awaitsTerminal;
    this.awaitsTerminal = undefined;
    done?.(isGranted);
  }

  private endOutputs(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.push(null);
    this.stderr.push(null);
  }

  private sendClose(): void {
    this.send(MESSAGE.close);
    this.isClosed = true;
    this.flush();
  }

  private send(type: number, ...fields: Field[]): void {
    if (!this.isClosed) this.sendPacket(packet(type, this.peer.id, ...fields));
  }
}
