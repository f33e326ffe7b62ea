/** Chooses the Docker packages for a machine, and the repository to install them from. */
import { type Cause } from '../swarm/cause';
import { DISTRIBUTIONS, supportedByDistribution, supportedByDocker, type PackageManager } from './distributions';
import { repositoryOf, type Repository } from './repository';
import { type EngineSource } from './source';

/** The installed packages of a machine, and its distribution. */
export interface SoftwareFacts {
  /** Undefined if the machine has neither apt nor dnf. */
  manager?: PackageManager;
  /** `debian 13`, ID and VERSION_ID of /etc/os-release. */
  distribution: string;
  /** VERSION_CODENAME of /etc/os-release; empty if it has none. */
  codename: string;
  /** In the package manager's spelling. */
  packageArchitecture: string;
  /** Version of each installed package among PACKAGES_OF_INTEREST. */
  packages: Record<string, string>;
}

/** The engine's packages as the user configured them. */
export interface WantedSoftware {
  /** Default: the Docker that is installed, else the distribution's. */
  source?: EngineSource;
  /** Default: the packages of the source. */
  packages?: string[];
}

export interface Software {
  manager: PackageManager;
  /** The engine first. */
  packages: string[];
  /** Installed packages to remove, because they conflict with `packages`. Empty if no source is configured. */
  conflicts: string[];
  /** The repository to add. Undefined if the machine has it already. */
  repository?: Repository;
}

/** Docker's own packages. Source: Docker documentation, "Install Docker Engine"; without the plugins of the client. */
const DOCKER_PACKAGES = ['docker-ce', 'docker-ce-cli', 'containerd.io'];

/** Each list begins with a package that contains an engine, followed by those that must be updated together with it. */
const ENGINES = [DOCKER_PACKAGES, ['docker.io', 'docker-cli'], ['moby-engine', 'docker-cli'], ['docker']];

/**
 * Packages that conflict with Docker's own.
 * Source: Docker documentation, "Uninstall old versions", of all distributions. Without podman, which only has to be
 * removed if the package manager says so.
 */
const CONFLICTING_WITH_DOCKER = [
  'docker.io',
  'docker-cli',
  'docker-doc',
  'docker-compose',
  'docker-buildx',
  'podman-docker',
  'containerd',
  'runc',
  'docker',
  'docker-engine',
  'docker-client',
  'docker-client-latest',
  'docker-common',
  'docker-latest',
  'docker-latest-logrotate',
  'docker-logrotate',
  'docker-selinux',
  'docker-engine-selinux',
  'moby-engine',
];

/** Packages that conflict with those of a distribution. */
const CONFLICTING_WITH_OTHERS = [
  ...DOCKER_PACKAGES,
  'docker-ce-rootless-extras',
  'docker-buildx-plugin',
  'docker-compose-plugin',
  'docker-engine',
  'podman-docker',
];

/** All packages that chooseSoftware() has to know about. */
export const PACKAGES_OF_INTEREST = [
  ...new Set([...ENGINES.flat(), ...CONFLICTING_WITH_DOCKER, ...CONFLICTING_WITH_OTHERS]),
];

/** Returns the packages for a machine, or why none can be chosen. */
export function chooseSoftware({ source, packages }: WantedSoftware, facts: SoftwareFacts): Software | Cause {
  const { manager } = facts;
  if (!manager) return { cause: `${facts.distribution} has neither apt-get nor dnf`, fix: INSTALL_BY_HAND };
  if (!source) return chooseWithoutSource(manager, packages, facts);
  const offer = fromSource(source, manager, facts);
  if ('cause' in offer) return offer;
  const wanted = packages ?? offer.packages;
  return { manager, packages: wanted, conflicts: conflictsOf(wanted, facts), repository: offer.repository };
}

export function isRefusal(choice: Software | Cause): choice is Cause {
  return 'cause' in choice;
}

const INSTALL_BY_HAND = 'install Docker yourself and remove engine.source and engine.version, to use it as it is';

/**
 * Without a configured source, takes the configured packages; else the Docker that is installed, wherever it came from;
 * else the distribution's.
 */
function chooseWithoutSource(
  manager: PackageManager,
  packages: string[] | undefined,
  facts: SoftwareFacts,
): Software | Cause {
  const isInstalled = (name = ''): boolean => facts.packages[name] !== undefined;
  const installed = ENGINES.find(([engine]) => isInstalled(engine))?.filter(isInstalled);
  const chosen = packages ?? installed;
  if (chosen) return { manager, packages: chosen, conflicts: [] };
  const offer = fromSource({ kind: 'distribution' }, manager, facts);
  return 'cause' in offer ? offer : { manager, packages: offer.packages, conflicts: [] };
}

type SourceOffer = { packages: string[]; repository?: Repository } | Cause;

function fromSource(source: EngineSource, manager: PackageManager, facts: SoftwareFacts): SourceOffer {
  const { id, release } = releaseOf(facts);
  const distribution = DISTRIBUTIONS[id];
  switch (source.kind) {
    case 'distribution': {
      const ownPackages = distribution?.own?.(release);
      const cause = `${facts.distribution} has no Docker package of its own that pulumi-swarm knows`;
      const fix = `set engine.source or engine.packages; known distributions: ${supportedByDistribution()}`;
      return ownPackages ? { packages: ownPackages } : { cause, fix };
    }
    case 'docker': {
      const docker = distribution?.docker;
      const isSupported = docker && release >= docker.since && docker.architectures.includes(facts.packageArchitecture);
      if (!isSupported) {
        const cause = `Docker’s own repositories do not support ${facts.distribution} on ${facts.packageArchitecture}`;
        return { cause, fix: `set another engine.source; supported: ${supportedByDocker()}` };
      }
      return { packages: DOCKER_PACKAGES, repository: repositoryOf(source, { ...facts, manager, id, release }) };
    }
    case 'apt':
    case 'rpm':
      if ((source.kind === 'apt') !== (manager === 'apt')) {
        const cause = `${facts.distribution} installs packages with ${manager}, but engine.source has the kind ${source.kind}`;
        return { cause, fix: `set engine.source.kind to ${manager === 'apt' ? 'apt' : 'rpm'}` };
      }
      return { packages: DOCKER_PACKAGES, repository: repositoryOf(source, { ...facts, manager, id, release }) };
  }
}

function conflictsOf(wanted: string[], { packages }: SoftwareFacts): string[] {
  const isDockers = wanted.includes('docker-ce');
  const conflicting = isDockers ? CONFLICTING_WITH_DOCKER : CONFLICTING_WITH_OTHERS;
  return conflicting.filter((name) => packages[name] !== undefined && !wanted.includes(name));
}

/** A release without a number, such as Debian testing, counts as newer than all numbered ones. */
function releaseOf({ distribution }: SoftwareFacts): { id: string; release: number } {
  const [id = '', release = ''] = distribution.split(' ');
  return { id, release: release === '' ? Infinity : parseFloat(release) };
}
