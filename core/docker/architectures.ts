/** Docker's names of architectures, by the output of `uname -m`. Docker has packages for all of them. */
export const ARCHITECTURES: Record<string, string> = {
  x86_64: 'amd64',
  aarch64: 'arm64',
  armv6l: 'arm',
  armv7l: 'arm',
  armv8l: 'arm',
  i686: '386',
  s390x: 's390x',
  ppc64le: 'ppc64le',
  riscv64: 'riscv64',
};

/**
 * Returns an architecture in Docker's spelling: `amd64` for `x86_64`. Any other name stays as it is, and a missing one
 * becomes `unknown`.
 */
export function dockerArchitecture({ architecture = 'unknown' }: { architecture?: string }): string {
  return ARCHITECTURES[architecture] ?? architecture;
}
