/** The channels of the client openssh, with packets that no sshd sends. Real ones: test/e2e/logins.test.ts. */
import { Duplex } from 'node:stream';
import { setImmediate as tick } from 'node:timers/promises';
import * as fc from 'fast-check';
import { Fields } from '../../../core/ssh/fields';
import { type Channel } from '../../../core/ssh/link';
import { Multiplexer } from '../../../core/ssh/openssh/multiplexer';
import { WINDOW } from '../../../core/ssh/openssh/proxied-channel';
import { controlMessage, Frames, MESSAGE, packet } from '../../../core/ssh/openssh/wire';

/** The other end of the control socket, with one channel open. */
class Ssh {
  readonly sent: { type: number; fields: Fields }[] = [];
  readonly multiplexer: Multiplexer;
  channel!: Channel;
  private readonly socket = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => {
      for (const frame of new Frames().add(chunk))
        this.sent.push({ type: frame.readUInt8(1), fields: new Fields(frame.subarray(6)) });
      done();
    },
  });

  constructor(window = 1000, maxPacket = 1000) {
    this.multiplexer = new Multiplexer(this.socket);
    this.multiplexer.ready.catch(() => undefined);
    this.send(controlMessage(1, 4), controlMessage(0x8000000f, 0));
    this.multiplexer.open({ socketPath: '/socket' }, (_error, channel) => (this.channel = channel));
    this.send(packet(MESSAGE.openConfirmation, 0, 7, window, maxPacket));
    this.sent.length = 0;
  }

  send(...packets: Buffer[]): void {
    for (const bytes of packets) this.socket.emit('data', bytes);
  }

  /** Removes the packets of a type from `sent`. */
  take(type: number): Fields[] {
    return this.sent.splice(0).flatMap((one) => (one.type === type ? [one.fields] : []));
  }
}

describe('a channel through ssh', () => {
  it('sends everything in order, and never more than the machine has allowed', async () => {
    const size = fc.integer({ min: 1, max: 50 });
    await fc.assert(
      fc.property(fc.array(fc.uint8Array({ maxLength: 100 })), size, size, async (writes, window, maxPacket) => {
        const ssh = new Ssh(window, maxPacket);
        for (const bytes of writes) ssh.channel.write(bytes);
        const arrived: Buffer[] = [];
        for (let round = 0; round === 0 || ssh.sent.length > 0; round++) {
          await tick();
          const data = ssh.take(MESSAGE.data).map((fields) => fields.next());
          expect(Buffer.concat(data).length).toBeLessThanOrEqual(window);
          expect(data.filter(({ length }) => length > maxPacket)).toEqual([]);
          arrived.push(...data);
          ssh.send(packet(MESSAGE.windowAdjust, 0, Buffer.concat(data).length));
        }
        expect(Buffer.concat(arrived)).toEqual(Buffer.concat(writes));
      }),
      { seed: 30, numRuns: 25 },
    );
  });

  it('allows the machine no more data until what has arrived is read', async () => {
    const ssh = new Ssh();
    for (let bytes = 0; bytes < WINDOW; bytes += 32_768) ssh.send(packet(MESSAGE.data, 0, Buffer.alloc(32_768)));
    await tick();
    expect(ssh.take(MESSAGE.windowAdjust)).toEqual([]);
    ssh.channel.resume();
    await tick();
    expect(ssh.take(MESSAGE.windowAdjust).map((fields) => fields.number())).toEqual([WINDOW]);
  });

  it('delivers its data and an exit code that follows the end, however the packets are split', async () => {
    const exit = packet(MESSAGE.request, 0, 'exit-status', false, 3);
    const all = Buffer.concat([packet(MESSAGE.data, 0, 'one'), packet(MESSAGE.eof, 0), exit, packet(MESSAGE.close, 0)]);
    for (let at = 1; at < all.length; at++) {
      const ssh = new Ssh();
      const seen: unknown[] = [];
      ssh.channel.on('data', (chunk) => seen.push(String(chunk))).on('exit', (code) => seen.push(code));
      ssh.channel.on('close', () => seen.push('closed')).end();
      for (const part of [all.subarray(0, at), all.subarray(at)]) {
        ssh.send(part);
        await tick();
      }
      await tick();
      expect(new Set(seen)).toEqual(new Set(['one', 3, 'closed']));
      expect(ssh.take(MESSAGE.close)).toHaveLength(1);
    }
  });

  it('throws nothing at any packets, and closes with its connection', async () => {
    const field = fc.oneof(fc.nat(2), fc.nat(), fc.boolean(), fc.constantFrom('exit-status', 'exit-signal', ''));
    const known = fc.tuple(fc.integer({ min: 89, max: 101 }), fc.array(field, { maxLength: 4 }));
    const bytes = fc.oneof(
      { weight: 9, arbitrary: known.map(([type, fields]) => packet(type, 0, ...fields)) },
      fc.uint8Array().map((noise) => Buffer.from(noise)),
    );
    await fc.assert(
      fc.property(fc.array(bytes), async (packets) => {
        const ssh = new Ssh();
        ssh.channel.resume().write(Buffer.alloc(5000));
        ssh.send(...packets);
        ssh.multiplexer.close();
        await tick();
        expect(ssh.channel.destroyed).toBe(true);
      }),
      { seed: 30, numRuns: 300 },
    );
  });
});
