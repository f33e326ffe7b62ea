/** Creates the root of a certificate authority. Node.js can read certificates, but not write them. */
// The library needs this first. It changes the global Reflect, so only the provider's own process may load this file.
import 'reflect-metadata';
import { KeyObject, webcrypto } from 'node:crypto';
import {
  BasicConstraintsExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectKeyIdentifierExtension,
  X509CertificateGenerator,
} from '@peculiar/x509';

const VALID_YEARS = 20;

/** It is valid from a day ago, for machines whose clock is behind. */
const BACKDATED_MS = 24 * 3600 * 1000;

/** Longest common name. Source: RFC 5280, appendix A.1. */
const LONGEST_NAME = 64;

/** All browsers take it. */
const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

/** Returns a new key and its self-signed certificate, both as PEM. */
export async function createRoot(name: string, now = new Date()): Promise<{ certificate: string; privateKey: string }> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const notAfter = new Date(now);
  notAfter.setUTCFullYear(now.getUTCFullYear() + VALID_YEARS);
  const root = await X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [Array.from(name).slice(0, LONGEST_NAME).join('')] }],
    notBefore: new Date(now.getTime() - BACKDATED_MS),
    notAfter,
    keys,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return {
    certificate: `${root.toString('pem')}\n`,
    privateKey: KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }),
  };
}
