/** Package repositories that Docker can be installed from. */
import { canonicalFingerprint, keyRefusal } from '../openpgp';
import type { Problem } from '../problem';
import type { EngineSourceKeys } from '../settings/values';

/** A repository other than Docker's: its packages are trusted only when signed with this key. */
type SigningKey = Required<Pick<EngineSourceKeys, 'url' | 'keyFingerprint'>> &
  Pick<EngineSourceKeys, 'keyUrl' | 'key' | 'keepInstalled'>;

export type EngineSource =
  | { kind: 'distribution' }
  | ({ kind: 'docker' } & Pick<EngineSourceKeys, 'url' | 'channel' | 'keepInstalled'>)
  | ({ kind: 'apt' } & Pick<EngineSourceKeys, 'suite' | 'components'> & SigningKey)
  | ({ kind: 'rpm' } & SigningKey);

/** Docker's own repositories. Source: Docker documentation, "Install Docker Engine". */
export const DOCKER_URL = 'https://download.docker.com/linux';

/**
 * Fingerprints of Docker's signing keys: one for apt repositories, one for dnf.
 * Sources: Docker documentation, "Install Docker Engine" on Ubuntu (versions up to 2023) and on Fedora.
 */
export const DOCKER_FINGERPRINTS = {
  apt: '9DC858229FC7DD38854AE2D88D81803C0EBFCD88',
  dnf: '060A61C51B558A7F742B77AAC52FEB6B621E9F35',
};

/** True if a machine that already has Docker keeps it, instead of getting the packages of this source. */
export function keepsInstalled(source: EngineSource | undefined): boolean {
  return source?.kind !== 'distribution' && source?.keepInstalled === true;
}

/** Returns every problem of a source that can be found without a machine. */
export function checkSource(source: EngineSource, path: string): Problem[] {
  const problem = (key: string, message: string): Problem => ({ path: `${path}.${key}`, message });
  const problems: Problem[] = [];
  if ('url' in source && source.url !== undefined && !isUrl(source.url)) problems.push(problem('url', NOT_A_URL));
  if (source.kind === 'apt') problems.push(...checkSuite(source, problem));
  if (source.kind === 'apt' || source.kind === 'rpm') problems.push(...checkKey(source, problem));
  return problems;
}

const NOT_A_URL = 'must be a URL with http, https or file, such as https://mirror.lan/docker, without spaces';

/** The URL is written to repository files, where a space or a line break would start another value. */
function isUrl(text: string): boolean {
  return /^(https?:\/\/[^/\s]|file:\/)\S*$/.test(text) && URL.canParse(text);
}

type ProblemAt = (key: string, message: string) => Problem;

function checkSuite({ suite, components }: Extract<EngineSource, { kind: 'apt' }>, problem: ProblemAt): Problem[] {
  const word = /^[\w./+~-]+$/;
  const problems = (components ?? [])
    .filter((component) => !word.test(component))
    .map((component) => problem('components', `${JSON.stringify(component)} is not a valid component name`));
  if (suite !== undefined && !word.test(suite)) problems.push(problem('suite', 'must be a suite, such as bookworm'));
  if (suite?.endsWith('/') && components)
    problems.push(problem('components', 'a suite that ends in / has no components'));
  return problems;
}

function checkKey({ keyFingerprint, keyUrl, key }: SigningKey, problem: ProblemAt): Problem[] {
  const problems: Problem[] = [];
  const isValidFingerprint = canonicalFingerprint(keyFingerprint) !== undefined;
  if (!isValidFingerprint) problems.push(problem('keyFingerprint', 'must be a fingerprint, 40 hexadecimal digits'));
  if ((keyUrl === undefined) === (key === undefined)) problems.push(problem('keyUrl', 'set either keyUrl or key'));
  if (keyUrl !== undefined && !isUrl(keyUrl)) problems.push(problem('keyUrl', NOT_A_URL));
  const refusal = isValidFingerprint && key !== undefined ? keyRefusal(Buffer.from(key), keyFingerprint) : undefined;
  if (refusal !== undefined) problems.push(problem('key', refusal));
  return problems;
}
