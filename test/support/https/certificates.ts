/** Makes certificates with the command `openssl`. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import * as path from 'node:path';

export interface SelfSigned {
  certificateFile: string;
  privateKeyFile: string;
  certificate: string;
  privateKey: string;
}

/** @param names such as `DNS:shop.test,IP:10.0.0.1` */
export function selfSigned(folder: string, file: string, names: string): SelfSigned {
  const [certificateFile, privateKeyFile] = [path.join(folder, `${file}.crt`), path.join(folder, `${file}.key`)];
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', privateKeyFile];
  const subject = ['-subj', `/CN=${file}`, '-addext', `subjectAltName=${names}`];
  execFileSync('openssl', ['req', '-x509', '-days', '90', ...key, ...subject, '-out', certificateFile], {
    stdio: 'pipe',
  });
  const [certificate, privateKey] = [readFileSync(certificateFile, 'utf8'), readFileSync(privateKeyFile, 'utf8')];
  return { certificateFile, privateKeyFile, certificate, privateKey };
}
