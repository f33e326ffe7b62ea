/** Linux distributions: the names of their Docker packages, and the releases that Docker's own repositories support. */

export type PackageManager = 'apt' | 'dnf';

interface DockerRepository {
  /** Its folder on download.docker.com/linux, for a release. */
  folder: (release: number) => string;
  /** Oldest supported release. */
  since: number;
  /** In the package manager's spelling. */
  architectures: string[];
}

export interface Distribution {
  manager: PackageManager;
  /** The distribution's own Docker packages, the engine first; undefined if it has none. */
  own?: (release: number) => string[];
  /** Undefined if Docker has no repository for the distribution. */
  docker?: DockerRepository;
}

/** Debian 13 was the first release with a separate package for the client (docker.io 26.1). */
const debianPackages = (release: number): string[] => (release >= 13 ? ['docker.io', 'docker-cli'] : ['docker.io']);

const APT_ARCHITECTURES = ['amd64', 'arm64', 'armhf', 's390x'];
const RHEL_ARCHITECTURES = ['x86_64', 'aarch64', 's390x'];

const likeRhel = (folder: DockerRepository['folder']): Distribution => ({
  manager: 'dnf',
  docker: { folder, since: 8, architectures: RHEL_ARCHITECTURES },
});

/** Built from RHEL's sources. The folder for CentOS 8 ended with Docker 26.1.3 (docker/for-linux, issue 1517). */
const rebuiltRhel = likeRhel((release) => (release < 9 ? 'rhel' : 'centos'));

/**
 * By ID in /etc/os-release.
 * Sources: Docker documentation, "Install Docker Engine", the page of each distribution; packages.debian.org,
 * packages.ubuntu.com, packages.fedoraproject.org; Amazon Linux 2023 user guide.
 */
export const DISTRIBUTIONS: Partial<Record<string, Distribution>> = {
  debian: {
    manager: 'apt',
    own: debianPackages,
    docker: { folder: () => 'debian', since: 11, architectures: APT_ARCHITECTURES },
  },
  ubuntu: {
    manager: 'apt',
    own: () => ['docker.io'],
    docker: { folder: () => 'ubuntu', since: 20.04, architectures: APT_ARCHITECTURES },
  },
  // The 64-bit system for the same boards has the ID debian.
  raspbian: {
    manager: 'apt',
    own: debianPackages,
    // The folder for Raspbian ends with release 12; Docker's own install script takes Debian's after that.
    docker: { folder: (release) => (release < 13 ? 'raspbian' : 'debian'), since: 11, architectures: ['armhf'] },
  },
  fedora: {
    manager: 'dnf',
    own: () => ['moby-engine', 'docker-cli'],
    docker: { folder: () => 'fedora', since: 41, architectures: ['x86_64', 'aarch64', 's390x'] },
  },
  amzn: { manager: 'dnf', own: () => ['docker'] },
  rhel: likeRhel(() => 'rhel'),
  centos: likeRhel(() => 'centos'),
  rocky: rebuiltRhel,
  almalinux: rebuiltRhel,
  ol: rebuiltRhel,
};

/** Lists the distributions with Docker packages of their own, for messages. */
export function supportedByDistribution(): string {
  return names(({ own }) => (own ? '' : undefined));
}

/** Lists what Docker's own repositories support, for messages. */
export function supportedByDocker(): string {
  return names(({ docker }) => docker && ` ${docker.since}+ (${docker.architectures.join(', ')})`);
}

function names(describe: (distribution: Distribution) => string | undefined): string {
  const lines = Object.entries(DISTRIBUTIONS).flatMap(([id, distribution]) => {
    const description = distribution && describe(distribution);
    return description === undefined ? [] : [`${id}${description}`];
  });
  return lines.join(', ');
}
