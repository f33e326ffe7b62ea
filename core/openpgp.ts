/** Reads the fingerprints of OpenPGP public keys, which package repositories are signed with. */
import { createHash } from 'node:crypto';

const PUBLIC_KEY_PACKET = 6;
const ARMOR_BEGIN = '-----BEGIN PGP PUBLIC KEY BLOCK-----';
/** The header lines, an empty line, then base64, up to a checksum line or the end. */
const ARMOR = /-----BEGIN PGP PUBLIC KEY BLOCK-----\r?\n(?:[^\r\n]+\r?\n)*\r?\n([^=-]*={0,2})/g;

/**
 * Returns a fingerprint without spaces and in capitals, so that two of them can be compared; undefined if it is
 * invalid.
 */
export function canonicalFingerprint(text: string): string | undefined {
  const digits = text.replaceAll(/\s/g, '').toUpperCase();
  return /^[0-9A-F]{40}$/.test(digits) ? digits : undefined;
}

/**
 * Returns the fingerprints of the primary keys in a key file, armored or binary. Subkeys are left out: verifying a
 * signature includes a check that the subkey is bound to its primary key.
 * Sources: RFC 4880, sections 4.2 (packets), 6.2 (armor) and 12.2 (fingerprints).
 * @throws RangeError if the file has no such key; the message continues a sentence that starts with the file's name
 */
export function fingerprintsOf(file: Buffer): string[] {
  const blocks = file.toString('latin1').includes(ARMOR_BEGIN) ? dearmor(file.toString('latin1')) : [file];
  const keys = blocks.flatMap((block) => packetsOf(block).filter(({ tag }) => tag === PUBLIC_KEY_PACKET));
  if (keys.length === 0) throw new RangeError('holds no OpenPGP public key');
  return keys.map(({ body }) => fingerprintOf(body));
}

/** Returns why a key file can't be trusted, or undefined if every key in it has the given fingerprint. */
export function keyRefusal(file: Buffer, fingerprint: string): string | undefined {
  const wanted = canonicalFingerprint(fingerprint);
  try {
    const unexpected = fingerprintsOf(file).find((actual) => actual !== wanted);
    return unexpected && `has the fingerprint ${unexpected}, not ${wanted ?? fingerprint}`;
  } catch (error) {
    if (error instanceof RangeError) return error.message;
    throw error;
  }
}

/** Returns a key file in binary form, which every program can read. */
export function binaryKey(file: Buffer): Buffer {
  const text = file.toString('latin1');
  return text.includes(ARMOR_BEGIN) ? Buffer.concat(dearmor(text)) : file;
}

function dearmor(text: string): Buffer[] {
  return [...text.matchAll(ARMOR)].map(([, base64 = '']) => Buffer.from(base64, 'base64'));
}

function fingerprintOf(body: Buffer): string {
  const version = body[0];
  if (version !== 4) throw new RangeError(`contains a key of version ${String(version)}; only version 4 is supported`);
  const prefix = Buffer.from([0x99, body.length >> 8, body.length & 0xff]);
  return createHash('sha1').update(prefix).update(body).digest('hex').toUpperCase();
}

interface Packet {
  tag: number;
  body: Buffer;
}

function packetsOf(file: Buffer): Packet[] {
  const packets: Packet[] = [];
  for (let at = 0; at < file.length;) {
    const { tag, start, length } = headerAt(file, at);
    if (start + length > file.length) throw new RangeError('ends in the middle of a key');
    packets.push({ tag, body: file.subarray(start, start + length) });
    at = start + length;
  }
  return packets;
}

/** Reads the header of a packet. Key files have no partial lengths: those are for messages. */
function headerAt(file: Buffer, at: number): { tag: number; start: number; length: number } {
  const [first = 0, second = 0, third = 0] = file.subarray(at, at + 3);
  if ((first & 0x80) === 0) throw new RangeError('holds no OpenPGP public key');
  // The old packet format: the lowest two bits say how many bytes the length has.
  if ((first & 0x40) === 0) {
    const bytes = [1, 2, 4][first & 3];
    if (bytes === undefined || at + 1 + bytes > file.length) throw new RangeError('holds no OpenPGP public key');
    return { tag: (first >> 2) & 0xf, start: at + 1 + bytes, length: file.readUIntBE(at + 1, bytes) };
  }
  // The new packet format: the second byte says whether the length has one, two or five bytes.
  const tag = first & 0x3f;
  if (second < 192) return { tag, start: at + 2, length: second };
  if (second < 224) return { tag, start: at + 3, length: (second - 192) * 256 + third + 192 };
  if (second < 255 || at + 6 > file.length) throw new RangeError('holds no OpenPGP public key');
  return { tag, start: at + 6, length: file.readUInt32BE(at + 2) };
}
