/**
 * Parses, formats and compares SSH host keys. A machine has keys of several types. One of them is recorded at the first
 * contact, and each later login expects that key.
 */
import { createHash } from 'node:crypto';

/** A public key as in known_hosts. */
export interface PublicHostKey {
  /** `ssh-ed25519`, `ssh-rsa`, `ecdsa-sha2-nistp256`… */
  type: string;
  /** The key in wire format (RFC 4253, section 6.6). */
  blob: Buffer;
}

/**
 * Placeholder for the host key of a machine that hasn't shown one yet. It isn't a valid key, so every connection is
 * refused.
 */
export const NO_HOST_KEY = 'none';

/** Supported host key algorithms, best first. Source: ssh2. */
const ALGORITHMS = [
  'ssh-ed25519',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'rsa-sha2-512',
  'rsa-sha2-256',
  'ssh-rsa',
];

/** Returns the signature algorithms for a type of key; RSA has three (RFC 8332). */
export function algorithmsFor(type: string): string[] {
  return type === 'ssh-rsa' ? ['rsa-sha2-512', 'rsa-sha2-256', 'ssh-rsa'] : [type];
}

/**
 * Parses `ssh-ed25519 AAAA… comment`, also with host names before the type, as in known_hosts and the output of
 * ssh-keyscan.
 * @returns undefined if it isn't a public key of a supported type
 */
export function parseHostKey(text: string): PublicHostKey | undefined {
  const words = text.trim().split(/\s+/);
  const at = words.findIndex((word) => algorithmsFor(word).every((algorithm) => ALGORITHMS.includes(algorithm)));
  const [type, encoded] = at < 0 ? [] : words.slice(at, at + 2);
  if (!type || !encoded) return undefined;
  const blob = Buffer.from(encoded, 'base64');
  return typeOf(blob) === type ? { type, blob } : undefined;
}

/** Returns the bytes of a public key of any type. @param key its type, a space, and base64 */
export function blobOf(key: string): Buffer {
  return Buffer.from(key.split(' ')[1] ?? '', 'base64');
}

/**
 * Types of host keys, the best one to record first. RSA is last: Pulumi's plugin `command` requests the recorded key
 * by its type, `ssh-rsa`, which also means SHA-1 signatures, and OpenSSH has refused those since 8.8.
 * Source: pulumi-command 1.2, `remote/connection.go`.
 */
export const KEY_TYPES = [
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'ssh-ed25519',
  'ssh-rsa',
];

/** Returns true for an RSA key, which is only recorded if the machine has no other. */
export function isLastResort(hostKey: string | undefined): boolean {
  return hostKey?.startsWith('ssh-rsa ') ?? false;
}

/**
 * Returns the algorithms to offer to a machine whose key isn't known yet.
 * @param isLikeSsh true to use the order of the program ssh, so that the machine shows the key that it shows to ssh
 */
export function firstContactAlgorithms(isLikeSsh: boolean): string[] {
  return isLikeSsh ? ALGORITHMS : KEY_TYPES.flatMap(algorithmsFor);
}

/**
 * Returns the algorithms to offer at a login. Those of the expected key come first, so that a machine with several keys
 * shows that key. The others follow, so that a machine without it still shows a key, which the error message can name.
 */
export function hostKeyAlgorithms(expected: PublicHostKey): string[] {
  const preferred = algorithmsFor(expected.type);
  return [...preferred, ...ALGORITHMS.filter((algorithm) => !preferred.includes(algorithm))];
}

/** Formats a key as in known_hosts, `ssh-ed25519 AAAA…`. */
export function formatHostKey(blob: Buffer): string {
  return `${typeOf(blob)} ${blob.toString('base64')}`;
}

/** Formats a fingerprint as `ssh-keygen -l` does: `ssh-ed25519 SHA256:…`. */
export function fingerprint(blob: Buffer): string {
  return `${typeOf(blob)} SHA256:${createHash('sha256').update(blob).digest('base64').replace(/=+$/, '')}`;
}

function typeOf(blob: Buffer): string {
  if (blob.length < 4) return 'unknown';
  const length = blob.readUInt32BE(0);
  return length <= blob.length - 4 ? blob.toString('latin1', 4, 4 + length) : 'unknown';
}
