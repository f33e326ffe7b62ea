import { ownValue } from '../../records';
import type { Cursor } from '../yaml/cursor';

/**
 * What nodes report as `node.platform.arch`, which is the output of `uname -m`, by the names in images. Source of the
 * aliases: containerd, platforms/database.go.
 */
const MACHINES: Readonly<Record<string, string>> = {
  amd64: 'x86_64',
  arm64: 'aarch64',
  'arm/v7': 'armv7l',
  'arm/v6': 'armv6l',
  386: 'i686',
  ppc64le: 'ppc64le',
  riscv64: 'riscv64',
  s390x: 's390x',
};
const ALIASES: Readonly<Record<string, string>> = {
  x86_64: 'amd64',
  aarch64: 'arm64',
  'arm64/v8': 'arm64',
  arm: 'arm/v7',
  i386: '386',
};

/** Returns the platform in its usual spelling, such as `linux/arm64`; undefined for any platform with Linux. */
export function readPlatform(platform: Cursor): string | undefined {
  const text = platform.text()?.toLowerCase() ?? '';
  if (text === '' || text === 'linux') return undefined;
  const written = text.replace(/^linux\//, '');
  const architecture = ownValue(ALIASES, written) ?? written;
  return platform.checked(
    Object.hasOwn(MACHINES, architecture) ? `linux/${architecture}` : undefined,
    `${platform.quoted} is not a supported platform, such as linux/amd64 or linux/arm64`,
  );
}

/** Returns the constraint that keeps a service on the nodes of a platform. Swarm emulates none. */
export function platformConstraint(platform: string): string {
  return `node.platform.arch == ${MACHINES[platform.replace(/^linux\//, '')]}`;
}
