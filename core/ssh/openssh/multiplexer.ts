/**
 * Opens channels through the control socket of an ssh that has logged in. It asks ssh for proxy mode (OpenSSH 7.4,
 * PROTOCOL.mux), in which ssh passes SSH packets between this class and the machine as they are.
 *
 * Starting ssh for each command would be slower. It also wouldn't say why a channel is refused, and a lost connection
 * would look like a command's exit code 255.
 */
import { type Duplex } from 'node:stream';
import { Fields } from '../fields';
import { type ChannelTarget, type Link, NO_TERMINAL, NotConnectedError, type SessionTarget } from '../link';
import { MAX_PACKET, ProxiedChannel, WINDOW } from './proxied-channel';
import { controlMessage, type Field, Frames, MESSAGE, packet } from './wire';

const CONTROL = { hello: 1, version: 4, proxy: 0x1000000f, proxyConfirmed: 0x8000000f };

type Opened = Parameters<Link['open']>[1];

export class Multiplexer implements Pick<Link, 'open' | 'onceLost'> {
  /** Resolves when channels can be opened. */
  readonly ready: Promise<void>;
  private readonly opening = new Map<number, { target: ChannelTarget; opened: Opened }>();
  private readonly channels = new Map<number, ProxiedChannel>();
  private readonly whenLost: (() => void)[] = [];
  /** Set until ssh has confirmed proxy mode. */
  private confirm: (() => void) | undefined;
  private nextId = 0;
  private isLost = false;

  constructor(private readonly socket: Duplex) {
    this.ready = new Promise((resolve, reject) => {
      this.confirm = resolve;
      this.onceLost(() => {
        reject(new NotConnectedError());
      });
    });
    const frames = new Frames();
    const close = (): void => {
      this.close();
    };
    socket.on('error', close).once('end', close).once('close', close);
    socket.on('data', (chunk: Buffer) => {
      try {
        for (const frame of frames.add(chunk)) if (!this.isLost) this.receive(new Fields(frame));
      } catch (error) {
        // A malformed packet is a RangeError, and only ends this connection. ssh doesn't check the machine's packets.
        close();
        if ((error as Error).name !== 'RangeError') throw error;
      }
    });
    socket.write(Buffer.concat([controlMessage(CONTROL.hello, CONTROL.version), controlMessage(CONTROL.proxy, 0)]));
  }

  open(target: ChannelTarget, opened: Opened): void {
    if (this.isLost) throw new NotConnectedError();
    const id = this.nextId++;
    const [type, ...details] = openFields(target);
    this.opening.set(id, { target, opened });
    this.socket.write(packet(MESSAGE.open, type, id, WINDOW, MAX_PACKET, ...details));
  }

  onceLost(callback: () => void): void {
    if (this.isLost) callback();
    else this.whenLost.push(callback);
  }

  close(): void {
    if (this.isLost) return;
    this.isLost = true;
    this.socket.destroy();
    for (const callback of this.whenLost) callback();
    for (const id of this.opening.keys()) this.fail(id, new NotConnectedError());
    for (const channel of this.channels.values()) channel.closedByMachine();
  }

  private receive(fields: Fields): void {
    if (this.confirm) {
      this.receiveControl(fields.number());
      return;
    }
    fields.byte(); // Length of the padding.
    const [type, id] = [fields.byte(), fields.number()];
    if (type === MESSAGE.openConfirmation) this.accept(id, fields);
    else if (type === MESSAGE.openFailure) {
      const reason = fields.number();
      this.fail(id, Object.assign(new Error(`the machine refused a channel: ${fields.next().toString()}`), { reason }));
    } else this.channels.get(id)?.receive(type, fields);
    if (type === MESSAGE.close) this.channels.delete(id);
  }

  private receiveControl(type: number): void {
    if (type === CONTROL.hello) return;
    if (type !== CONTROL.proxyConfirmed) throw new RangeError('ssh has no proxy mode');
    this.confirm?.();
    this.confirm = undefined;
  }

  private accept(id: number, fields: Fields): void {
    const peer = { id: fields.number(), window: fields.number(), maxPacket: fields.number() };
    const request = this.opening.get(id);
    if (!request) return;
    this.opening.delete(id);
    const channel = new ProxiedChannel(peer, (bytes) => {
      if (!this.isLost) this.socket.write(bytes);
    });
    this.channels.set(id, channel);
    if ('commandLine' in request.target) this.start(channel, request.target, request.opened);
    else request.opened(undefined, channel);
  }

  /** Starts a command. If it needs a terminal, requests the terminal first, and fails if the machine refuses. */
  private start(channel: ProxiedChannel, { commandLine, terminal }: SessionTarget, opened: Opened): void {
    if (!terminal) {
      channel.request('exec', commandLine);
      opened(undefined, channel);
      return;
    }
    channel.requestTerminal(terminal, (isGranted) => {
      if (isGranted) this.start(channel, { commandLine }, opened);
      else opened(this.isLost ? new NotConnectedError() : new Error(NO_TERMINAL), undefined as never);
    });
  }

  private fail(id: number, error: Error): void {
    const request = this.opening.get(id);
    this.opening.delete(id);
    request?.opened(error, undefined as never);
  }
}

/** Returns the type of a channel, and what follows the common fields. Sources: RFC 4254; OpenSSH, PROTOCOL, 2.4. */
function openFields(target: ChannelTarget): [string, ...Field[]] {
  if ('commandLine' in target) return ['session'];
  if ('socketPath' in target) return ['direct-streamlocal@openssh.com', target.socketPath, '', 0];
  return ['direct-tcpip', target.host, target.port, '127.0.0.1', 0];
}
