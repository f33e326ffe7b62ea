/** Creates keys and signatures of package repositories without gpg. Source of the formats: RFC 4880. */
import { createHash, generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import { fingerprintsOf } from '../../../core/openpgp';

const RSA = 1;
const SHA256 = 8;
const USER_ID = Buffer.from('A repository of a test <test@example.org>');

enum SignatureType {
  Binary = 0x00,
  PositiveCertification = 0x13,
}

/** The signing key of a repository. */
export class RepositoryKey {
  readonly publicKey: string;
  readonly fingerprint: string;
  private readonly secret: KeyObject;
  private readonly body: Buffer;

  constructor() {
    const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const { n = '', e = '' } = publicKey.export({ format: 'jwk' });
    this.secret = privateKey;
    this.body = Buffer.concat([Buffer.from([4]), now(), Buffer.from([RSA]), multiprecision(n), multiprecision(e)]);
    const [fingerprint = ''] = fingerprintsOf(packet(6, this.body));
    this.fingerprint = fingerprint;
    const userId = Buffer.concat([Buffer.from([0xb4]), uint32(USER_ID.length), USER_ID]);
    const certified = Buffer.concat([Buffer.from([0x99]), uint16(this.body.length), this.body, userId]);
    const certification = this.signature(SignatureType.PositiveCertification, certified, [
      // The key may certify and sign.
      subpacket(27, Buffer.from([0x03])),
    ]);
    this.publicKey = armor(
      'PUBLIC KEY BLOCK',
      Buffer.concat([packet(6, this.body), packet(13, USER_ID), packet(2, certification)]),
    );
  }

  /** Returns a detached, armored signature. */
  sign(data: Buffer): string {
    return armor('SIGNATURE', packet(2, this.signature(SignatureType.Binary, data)));
  }

  private signature(type: SignatureType, data: Buffer, more: Buffer[] = []): Buffer {
    const issuer = Buffer.concat([Buffer.from([4]), Buffer.from(this.fingerprint, 'hex')]);
    const hashedArea = Buffer.concat([subpacket(2, now()), subpacket(33, issuer), ...more]);
    const hashed = Buffer.concat([Buffer.from([4, type, RSA, SHA256]), uint16(hashedArea.length), hashedArea]);
    const trailer = Buffer.concat([Buffer.from([4, 0xff]), uint32(hashed.length)]);
    const signed = Buffer.concat([data, hashed, trailer]);
    const keyId = subpacket(16, Buffer.from(this.fingerprint.slice(-16), 'hex'));
    return Buffer.concat([
      ...[hashed, uint16(keyId.length), keyId],
      createHash('sha256').update(signed).digest().subarray(0, 2),
      multiprecision(sign('sha256', signed, this.secret).toString('base64url')),
    ]);
  }
}

function armor(kind: string, data: Buffer): string {
  const lines = data.toString('base64').match(/.{1,64}/g) ?? [];
  const sum = Buffer.from([crc24(data) >> 16, (crc24(data) >> 8) & 0xff, crc24(data) & 0xff]).toString('base64');
  return [`-----BEGIN PGP ${kind}-----`, '', ...lines, `=${sum}`, `-----END PGP ${kind}-----`, ''].join('\n');
}

function crc24(data: Buffer): number {
  let sum = 0xb704ce;
  for (const byte of data) {
    sum ^= byte << 16;
    for (let bit = 0; bit < 8; bit++) sum = sum & 0x800000 ? ((sum << 1) ^ 0x1864cfb) & 0xffffff : sum << 1;
  }
  return sum;
}

function packet(tag: number, body: Buffer): Buffer {
  return Buffer.concat([Buffer.from([0x80 | (tag << 2) | 1]), uint16(body.length), body]);
}

function subpacket(type: number, body: Buffer): Buffer {
  return Buffer.concat([Buffer.from([body.length + 1, type]), body]);
}

function multiprecision(base64url: string): Buffer {
  const bytes = Buffer.from(base64url, 'base64url');
  const number = bytes.subarray(bytes.findIndex((byte) => byte !== 0));
  return Buffer.concat([uint16(number.length * 8 - Math.clz32(number[0] ?? 0) + 24), number]);
}

function uint16(value: number): Buffer {
  return Buffer.from([value >> 8, value & 0xff]);
}

function uint32(value: number): Buffer {
  return Buffer.concat([uint16(value >>> 16), uint16(value & 0xffff)]);
}

function now(): Buffer {
  return uint32(Math.floor(Date.now() / 1000) - 60);
}
