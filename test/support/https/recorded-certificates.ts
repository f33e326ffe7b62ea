/**
 * Self-signed certificates with their keys, for tests without the command `openssl`. They are no authorities, and are
 * valid from 2026 to 2126. own.pem is for shop.example.org and *.shop.example.org, other.pem for other.example.org.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import type { SelfSigned } from './certificates';

type Name = 'own' | 'other';

export function recordedCertificate(name: Name): Pick<SelfSigned, 'certificate' | 'privateKey'> {
  const text = readFileSync(path.join(__dirname, `${name}.pem`), 'utf8');
  const [certificate = '', privateKey = ''] = text.split(/^(?=-----BEGIN)/m);
  return { certificate, privateKey };
}

/** Writes a certificate and its key to two files in the folder. */
export function certificateFiles(folder: string, name: Name): SelfSigned {
  const { certificate, privateKey } = recordedCertificate(name);
  const [certificateFile, privateKeyFile] = [path.join(folder, `${name}.crt`), path.join(folder, `${name}.key`)];
  writeFileSync(certificateFile, certificate);
  writeFileSync(privateKeyFile, privateKey);
  return { certificateFile, privateKeyFile, certificate, privateKey };
}
