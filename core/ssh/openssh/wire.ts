/** Packets of the SSH connection protocol (RFC 4254), as ssh passes them on: with their length, and not encrypted. */

/** RFC 4254, section 9. */
export const MESSAGE = {
  open: 90,
  openConfirmation: 91,
  openFailure: 92,
  windowAdjust: 93,
  data: 94,
  extendedData: 95,
  eof: 96,
  close: 97,
  request: 98,
  success: 99,
  failure: 100,
} as const;

/** A uint32, a boolean or a string of RFC 4251, section 5. */
export type Field = number | boolean | string | Buffer;

/** The most that ssh itself accepts (PACKET_MAX_SIZE in its packet.c). */
const LONGEST = 256 * 1024;

/** Returns a packet. The byte before its type is the length of its padding, of which it has none. */
export function packet(type: number, ...fields: Field[]): Buffer {
  return framed([Buffer.of(0, type), ...fields.flatMap(encode)]);
}

/** Returns a message for ssh itself, as they are sent before the packets begin. */
export function controlMessage(...fields: Field[]): Buffer {
  return framed(fields.flatMap(encode));
}

function framed(parts: readonly Buffer[]): Buffer {
  return Buffer.concat([uint32(parts.reduce((sum, { length }) => sum + length, 0)), ...parts]);
}

function encode(field: Field): Buffer[] {
  if (typeof field === 'number') return [uint32(field)];
  if (typeof field === 'boolean') return [Buffer.of(Number(field))];
  const bytes = typeof field === 'string' ? Buffer.from(field) : field;
  return [uint32(bytes.length), bytes];
}

function uint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** Splits a stream into packets and control messages. */
export class Frames {
  private rest: Buffer = Buffer.alloc(0);

  /** @throws RangeError if one is too long */
  *add(chunk: Buffer): Generator<Buffer> {
    this.rest = this.rest.length === 0 ? chunk : Buffer.concat([this.rest, chunk]);
    while (this.rest.length >= 4) {
      const end = 4 + this.rest.readUInt32BE(0);
      if (end > 4 + LONGEST) throw new RangeError('a packet is too long');
      if (end > this.rest.length) return;
      const frame = this.rest.subarray(4, end);
      this.rest = this.rest.subarray(end);
      yield frame;
    }
  }
}
