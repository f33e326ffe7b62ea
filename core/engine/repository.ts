/** The files that configure a package repository on a machine. */
import { canonicalFingerprint } from '../openpgp';
import { DISTRIBUTIONS, type PackageManager } from './distributions';
import { DOCKER_FINGERPRINTS, DOCKER_URL, type EngineSource } from './source';

export interface Repository {
  /** Path of the repository's file. */
  path: string;
  text: string;
  key: {
    /** Path of the key on the machine. */
    path: string;
    fingerprint: string;
    /** Where to download the key; undefined if `text` contains it. */
    url?: string;
    /** Armored. */
    text?: string;
  };
}

/** The operating system of the machine that gets the repository. */
interface MachineSystem {
  manager: PackageManager;
  /** ID of /etc/os-release. */
  id: string;
  release: number;
  codename: string;
  packageArchitecture: string;
}

/**
 * The paths used in Docker's documentation, so that a repository that somebody added by hand is replaced, not
 * duplicated.
 */
export const REPOSITORY_PATHS: Record<PackageManager, { path: string; keyPath: string }> = {
  apt: { path: '/etc/apt/sources.list.d/docker.sources', keyPath: '/etc/apt/keyrings/docker.gpg' },
  dnf: { path: '/etc/yum.repos.d/docker-ce.repo', keyPath: '/etc/pki/rpm-gpg/RPM-GPG-KEY-docker-ce' },
};

/** First line of the files that this project created and may remove. */
export const REPOSITORY_MARK = '# From engine.source of the environment file.';

/** Returns the repository that a machine needs for a source. The distribution's own repository is always there. */
export function repositoryOf(
  source: Exclude<EngineSource, { kind: 'distribution' }>,
  system: MachineSystem,
): Repository {
  const { path, keyPath } = REPOSITORY_PATHS[system.manager];
  const { fingerprint, url, text, lines } =
    source.kind === 'docker' ? dockerRepository(source, system) : customRepository(source, system, keyPath);
  const key = { path: keyPath, fingerprint: canonicalFingerprint(fingerprint) ?? fingerprint, url, text };
  // The fingerprint in the file records which key was installed for it.
  return { path, text: [REPOSITORY_MARK, `# Key: ${key.fingerprint}`, ...lines, ''].join('\n'), key };
}

interface KeyAndLines {
  fingerprint: string;
  url?: string;
  text?: string;
  lines: string[];
}

function dockerRepository(source: Extract<EngineSource, { kind: 'docker' }>, system: MachineSystem): KeyAndLines {
  const { manager, id, release, codename, packageArchitecture } = system;
  const { keyPath } = REPOSITORY_PATHS[manager];
  const channel = source.channel ?? 'stable';
  const folder = `${(source.url ?? DOCKER_URL).replace(/\/+$/, '')}/${DISTRIBUTIONS[id]?.docker?.folder(release) ?? id}`;
  const lines =
    manager === 'apt'
      ? aptLines({ url: folder, suite: codename, components: [channel], keyPath, packageArchitecture })
      : rpmLines(`docker-ce-${channel}`, `${folder}/${Math.floor(release)}/${packageArchitecture}/${channel}`, keyPath);
  return { fingerprint: DOCKER_FINGERPRINTS[manager], url: `${folder}/gpg`, lines };
}

function customRepository(
  source: Extract<EngineSource, { kind: 'apt' | 'rpm' }>,
  { codename, packageArchitecture }: MachineSystem,
  keyPath: string,
): KeyAndLines {
  const { url, keyFingerprint, keyUrl, key } = source;
  const signingKey = { fingerprint: keyFingerprint, url: keyUrl, text: key };
  if (source.kind === 'rpm') return { ...signingKey, lines: rpmLines('docker-ce', url, keyPath) };
  const suite = source.suite ?? codename;
  // A suite that ends in a slash, such as `./`, is a folder of a flat repository, and apt allows no components with it.
  const components = suite.endsWith('/') ? [] : (source.components ?? ['main']);
  return { ...signingKey, lines: aptLines({ url, suite, components, keyPath, packageArchitecture }) };
}

/** Format: sources.list(5), deb822. */
function aptLines(stanza: {
  url: string;
  suite: string;
  components: string[];
  keyPath: string;
  packageArchitecture: string;
}): string[] {
  return [
    'Types: deb',
    `URIs: ${stanza.url}`,
    `Suites: ${stanza.suite}`,
    ...(stanza.components.length > 0 ? [`Components: ${stanza.components.join(' ')}`] : []),
    `Architectures: ${stanza.packageArchitecture}`,
    `Signed-By: ${stanza.keyPath}`,
  ];
}

/** Format: dnf.conf(5). */
function rpmLines(id: string, url: string, keyPath: string): string[] {
  return [`[${id}]`, 'name=Docker', `baseurl=${url}`, 'enabled=1', 'gpgcheck=1', `gpgkey=file://${keyPath}`];
}
