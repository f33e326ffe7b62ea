/** Reads and checks the certificate that a user gives for a site. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { isIPv4 } from 'node:net';
import { knownText } from '../../components/deferred';
import { hostFor } from '../../core/https/sites';
import type { Problem } from '../../core/problem';
import { readSource } from '../../core/read-text';
import { hasStandIn } from '../../core/stand-ins';
import { expandHome } from '../file/paths';
import type { SiteEntry } from '../schema/https';

export interface OwnCertificate {
  chain?: string;
  privateKey?: SiteEntry['privateKey'];
  problems: Problem[];
  warnings: Problem[];
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Returns the certificates in a text and nothing else: many such files have the key, too. Undefined if one is invalid. */
export function certificatesIn(text: string): X509Certificate[] | undefined {
  try {
    return text.match(CERTIFICATE)?.map((pem) => new X509Certificate(pem));
  } catch {
    return undefined;
  }
}

/** @param at path of the site in the environment */
export function readOwnCertificate(site: SiteEntry, names: readonly string[], at: string): OwnCertificate {
  const refuse = (key: string, message: string): OwnCertificate => ({
    problems: [{ path: `${at}.${key}`, message }],
    warnings: [],
  });
  const { certificateFile, privateKeyFile } = site;
  const keys = (['privateKey', 'privateKeyFile'] as const).filter((key) => site[key] !== undefined);
  const [keyPlace] = keys;
  if (certificateFile === undefined) {
    return keyPlace ? refuse('certificateFile', `missing, but there is a ${keyPlace}`) : { problems: [], warnings: [] };
  }
  if (site.issuer !== undefined) return refuse('issuer', 'has no effect beside certificateFile; remove one of them');
  if (!keyPlace || keys.length > 1) return refuse('certificateFile', 'needs either privateKey or privateKeyFile');

  const file = readSource(expandHome(certificateFile));
  if ('failure' in file) return refuse('certificateFile', `${certificateFile}: ${file.failure}`);
  const chain = certificatesIn(file.text) ?? [];
  const [leaf] = chain;
  if (!leaf) return refuse('certificateFile', `${certificateFile} has no valid certificate in PEM format`);
  const uncovered = names.filter((name) => !hasStandIn(name) && !covers(leaf, name));
  if (uncovered.length > 0) {
    const has = leaf.subjectAltName ?? 'no alternative names';
    return refuse('certificateFile', `its first certificate isn’t valid for ${uncovered.join(', ')}; it has ${has}`);
  }

  const keyFile = privateKeyFile === undefined ? undefined : readSource(expandHome(privateKeyFile));
  if (keyFile && 'failure' in keyFile) return refuse(keyPlace, `${privateKeyFile}: ${keyFile.failure}`);
  const privateKey = keyFile?.text ?? site.privateKey;
  const mismatch = keyProblem(leaf, knownText(privateKey));
  if (mismatch !== undefined) return refuse(keyPlace, mismatch);

  // No error: it must not keep other changes from being deployed.
  const expired = { path: `${at}.certificateFile`, message: `has expired on ${leaf.validTo}; replace it` };
  const warnings = Date.parse(leaf.validTo) < Date.now() ? [expired] : [];
  return { chain: chain.join(''), privateKey, problems: [], warnings };
}

function covers(certificate: X509Certificate, name: string): boolean {
  const match = isIPv4(name) ? certificate.checkIP(name) : certificate.checkHost(hostFor(name), { subject: 'never' });
  return match !== undefined;
}

/** @param pem undefined for an output, which the proxy checks when it is deployed */
function keyProblem(certificate: X509Certificate, pem: string | undefined): string | undefined {
  if (pem === undefined) return undefined;
  let key: KeyObject;
  try {
    // Without a passphrase, OpenSSL would ask the terminal for one.
    key = createPrivateKey({ key: pem, passphrase: '' });
  } catch {
    return 'must be a private key in PEM format, without a passphrase';
  }
  return certificate.checkPrivateKey(key) ? undefined : 'is not the key of the first certificate in certificateFile';
}
