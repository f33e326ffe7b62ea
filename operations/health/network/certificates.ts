/** Judges the certificates that the proxies serve. */
import { align } from '../../../core/text/columns';
import type { Issuer } from '../../../core/https/sites';
import { grouped, isRecord } from '../../../core/records';
import { type Finding } from '../findings';

/**
 * The result of a TLS handshake with a proxy for a host name: the period in which its certificate is valid, in ms since
 * 1970; or that it has no certificate; or why the handshake couldn't be made.
 */
export type Served = { begin: number; end: number } | { missing: true } | { unknown: string };

export interface CertificateHealth {
  name: string;
  node: string;
  issuer: Issuer;
  /** `ending`: it should have been renewed by now. */
  state: 'valid' | 'ending' | 'expired' | 'missing' | 'unknown';
  /** In ISO format. */
  end?: string;
  /** Why it isn't valid, if that is known. */
  reason?: string;
}

/**
 * Caddy renews a certificate when a third of its lifetime is left. The renewal counts as failed when less than a
 * sixth is left, and less than two weeks. The visualizer's sites.go has the same rule.
 */
const ENDING = { share: 1 / 6, mostMs: 14 * 24 * 3600 * 1000 };

const LONGEST_REASON = 300;

const NO_PROXY = 'no proxy answers there, as the environment file drains or pauses the node';

export function judgeCertificate(served: Served, now: number): Pick<CertificateHealth, 'state' | 'end' | 'reason'> {
  if ('unknown' in served) return { state: 'unknown', reason: served.unknown };
  if ('missing' in served) return { state: 'missing' };
  const remainingMs = served.end - now;
  const end = new Date(served.end).toISOString().replace('.000', '');
  if (remainingMs <= 0) return { state: 'expired', end };
  const endingMs = Math.min((served.end - served.begin) * ENDING.share, ENDING.mostMs);
  return { state: remainingMs < endingMs ? 'ending' : 'valid', end };
}

/** Returns why the last order of a certificate has failed, from a proxy's log; undefined if none has. */
export function lastOrderError(log: string, name: string): string | undefined {
  const entries = log.split('\n').filter((line) => line.includes(name));
  const error = entries
    .map(parseEntry)
    // Entries with a remote address are about incoming requests, such as the challenge for another proxy's order.
    .filter((entry) => entry.remote_addr === undefined)
    .findLast((entry) => entry.identifier === name && typeof entry.error === 'string')?.error;
  // The text comes from another computer, and goes to a terminal.
  return typeof error === 'string' ? error.replace(/[\p{Cc}\s]+/gu, ' ').slice(0, LONGEST_REASON) : undefined;
}

function parseEntry(line: string): Record<string, unknown> {
  try {
    const entry: unknown = JSON.parse(line);
    return isRecord(entry) ? entry : {};
  } catch {
    return {};
  }
}

/** Returns a table with a row for each name and proxy. */
export function certificatesTable(certificates: readonly CertificateHealth[]): string {
  const rows = certificates.map(({ name, node, issuer, state, end = '-' }) => [name, node, issuer, state, end]);
  return align([['CERTIFICATE', 'PROXY', 'ISSUER', 'STATE', 'ENDS'], ...rows]);
}

/**
 * Returns each problem once, with all names and proxies that have it.
 * @param drained names of the nodes that the environment file drains or pauses
 */
export function certificateFindings(
  certificates: readonly CertificateHealth[],
  drained: readonly string[] = [],
): Finding[] {
  const bad = certificates.filter(({ state }) => state !== 'valid');
  const lacksProxy = ({ state, node }: CertificateHealth): boolean => state === 'unknown' && drained.includes(node);
  return [...grouped(bad, (one) => (lacksProxy(one) ? NO_PROXY : problemOf(one)))].map(([cause, all]) => {
    const [names, nodes] = [new Set(all.map(({ name }) => name)), new Set(all.map(({ node }) => node))];
    const subject = `${[...names].join(', ')} on ${[...nodes].join(', ')}`;
    return { severity: lacksProxy(all[0]) ? 'intended' : 'problem', code: 'certificate-problem', subject, cause };
  });
}

function problemOf({ state, issuer, reason }: CertificateHealth): string {
  const what = {
    valid: 'the certificate is valid',
    ending: 'the certificate expires soon',
    expired: 'the certificate has expired',
    missing: 'no certificate',
    unknown: 'the certificate is unknown',
  }[state];
  const notRenewed = issuer === 'own' ? 'replace its certificateFile and key' : 'the proxy has logged no failed order';
  const usual = state === 'missing' ? 'the proxy is starting, or still ordering it' : notRenewed;
  return `${what}: ${reason ?? usual}`;
}
