/** Creates the root of a certificate authority. Node.js can read certificates but not write them, so this encodes one. */
import { createHash, generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';

const VALID_YEARS = 20;

/** It is valid from a day ago, for machines whose clock is behind. */
const BACKDATED_MS = 24 * 3600 * 1000;

/** Longest common name. Source: RFC 5280, appendix A.1. */
const LONGEST_NAME = 64;

/** Tags of DER. Source: ITU-T X.690; for the last two, RFC 5280, section 4.1. */
const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  bytes: 0x04,
  identifier: 0x06,
  text: 0x0c,
  shortTime: 0x17,
  time: 0x18,
  sequence: 0x30,
  set: 0x31,
  version: 0xa0,
  extensions: 0xa3,
};

const OBJECTS = {
  commonName: '550403',
  keyIdentifier: '551d0e',
  keyUsage: '551d0f',
  basicConstraints: '551d13',
  ecdsaWithSha256: '2a8648ce3d040302',
};

/** Returns a new key (ECDSA P-256, which all browsers take) and its self-signed certificate, both as PEM. */
export function createRoot(name: string, now = new Date()): { certificate: string; privateKey: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = publicKey.export({ type: 'spki', format: 'der' });
  const commonName = encode(TAG.text, Buffer.from(Array.from(name).slice(0, LONGEST_NAME).join('')));
  const subject = sequence(encode(TAG.set, sequence(object('commonName'), commonName)));
  const algorithm = sequence(object('ecdsaWithSha256'));
  const end = new Date(now);
  end.setUTCFullYear(now.getUTCFullYear() + VALID_YEARS);
  const body = sequence(
    encode(TAG.version, encode(TAG.integer, Buffer.of(2))),
    // The first byte makes the serial number positive, and its encoding the shortest.
    encode(TAG.integer, Buffer.of(1), randomBytes(15)),
    algorithm,
    subject,
    sequence(time(new Date(now.getTime() - BACKDATED_MS)), time(end)),
    subject,
    key,
    encode(TAG.extensions, extensions(key)),
  );
  const signature = encode(TAG.bits, Buffer.of(0), sign('sha256', body, privateKey));
  return {
    certificate: new X509Certificate(sequence(body, algorithm, signature)).toString(),
    privateKey: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

function extensions(key: Buffer): Buffer {
  const yes = encode(TAG.boolean, Buffer.of(0xff));
  const signsCertificatesAndLists = encode(TAG.bits, Buffer.of(1, 0b110));
  const identifier = encode(TAG.bytes, createHash('sha256').update(key).digest().subarray(0, 20));
  return sequence(
    sequence(object('basicConstraints'), yes, encode(TAG.bytes, sequence(yes))),
    sequence(object('keyUsage'), yes, encode(TAG.bytes, signsCertificatesAndLists)),
    sequence(object('keyIdentifier'), encode(TAG.bytes, identifier)),
  );
}

/** Years before 2050 have two digits. Source: RFC 5280, section 4.1.2.5. */
function time(date: Date): Buffer {
  const text = date.toISOString().replace(/[-:T]|\.\d+/g, '');
  const isShort = date.getUTCFullYear() < 2050;
  return encode(isShort ? TAG.shortTime : TAG.time, Buffer.from(isShort ? text.slice(2) : text));
}

function object(name: keyof typeof OBJECTS): Buffer {
  return encode(TAG.identifier, Buffer.from(OBJECTS[name], 'hex'));
}

function sequence(...parts: Buffer[]): Buffer {
  return encode(TAG.sequence, ...parts);
}

/** Encodes a value of less than 64 KiB. */
function encode(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...size), content]);
}
