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

/**
 * Returns the certificates in a PEM text, and ignores the rest, as many such files have the private key too. Undefined
 * if the text has no certificate, or an invalid one.
 */
export function certificatesIn(text: string): X509Certificate[] | undefined {
  try {
    return text.match(CERTIFICATE)?.map((pem) => new X509Certificate(pem));
  } catch {
    return undefined;
  }
}

/**
 * Reads the `certificateFile` of a site and its private key, and checks that the certificate fits the key and all
 * names. Stops at the first problem. A site without a certificate of its own gets an empty result.
 * @param at path of the site in the environment
 */
export function readOwnCertificate(site: SiteEntry, names: readonly string[], at: string): OwnCertificate {
  const refuse = (key: string, message: string): OwnCertificate => ({
    problems: [{ path: `${at}.${key}`, message }],
    warnings: [],
  });
  const { certificateFile, privateKeyFile } = site;
  const keySettings = (['privateKey', 'privateKeyFile'] as const).filter((key) => site[key] !== undefined);
  const [keySetting] = keySettings;
  if (certificateFile === undefined) {
    return keySetting
      ? refuse('certificateFile', `missing, but there is a ${keySetting}`)
      : { problems: [], warnings: [] };
  }
  if (site.issuer !== undefined) return refuse('issuer', 'has no effect beside certificateFile; remove one of them');
  if (!keySetting || keySettings.length > 1)
    return refuse('certificateFile', 'needs either privateKey or privateKeyFile');

  const file = readSource(expandHome(certificateFile));
  if ('failure' in file) return refuse('certificateFile', `${certificateFile}: ${file.failure}`);
  const chain = certificatesIn(file.text) ?? [];
  const [leaf] = chain;
  if (!leaf) return refuse('certificateFile', `${certificateFile} has no valid certificate in PEM format`);
  // A name that is an output has only a stand-in text yet. It is checked once it is known (resolved-sites.ts).
  const uncovered = names.filter((name) => !hasStandIn(name) && !covers(leaf, name));
  if (uncovered.length > 0) {
    const has = leaf.subjectAltName ?? 'no alternative names';
    return refuse('certificateFile', `its first certificate isn’t valid for ${uncovered.join(', ')}; it has ${has}`);
  }

  const keyFile = privateKeyFile === undefined ? undefined : readSource(expandHome(privateKeyFile));
  if (keyFile && 'failure' in keyFile) return refuse(keySetting, `${privateKeyFile}: ${keyFile.failure}`);
  const privateKey = keyFile?.text ?? site.privateKey;
  const mismatch = keyProblem(leaf, knownText(privateKey));
  if (mismatch !== undefined) return refuse(keySetting, mismatch);

  // An expired certificate is only a warning, as it must not keep other changes from being deployed.
  const expired = { path: `${at}.certificateFile`, message: `has expired on ${leaf.validTo}; replace it` };
  const warnings = Date.parse(leaf.validTo) < Date.now() ? [expired] : [];
  return { chain: chain.join(''), privateKey, problems: [], warnings };
}

/** True if an alternative name of the certificate matches. A wildcard is tested as `any-name.example.org`. */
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
