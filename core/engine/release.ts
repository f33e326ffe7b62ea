/** Releases of Docker. */

/** Without `patch`: the first release of that minor version. */
export type EngineRelease = readonly [major: number, minor: number, patch?: number];

/**
 * Parses the numbers of a version.
 * @param version of an engine or its package, such as `5:28.2.2-1~debian.12~bookworm`, complete or only its beginning
 * @returns undefined if there is no number; without `minor` or `patch` if the version ends before them
 */
export function releaseOf(version: string): { major: number; minor?: number; patch?: number } | undefined {
  const [, major, minor, patch] = /^(?:\d+:)?(\d+)(?:\.(\d+)(?:\.(\d+))?)?/.exec(version) ?? [];
  if (major === undefined) return undefined;
  return {
    major: Number(major),
    ...(minor !== undefined && { minor: Number(minor) }),
    ...(patch !== undefined && { patch: Number(patch) }),
  };
}

/** Returns the Docker release of a package version: 28.5.2 for `5:28.5.2-1~debian.12~bookworm`. */
export function shortVersion(version: string): string {
  return /^(?:\d+:)?(\d+(?:\.\d+)*)/.exec(version)?.[1] ?? version;
}

export function isBefore(
  [major, minor, patch = 0]: EngineRelease,
  [otherMajor, otherMinor, otherPatch = 0]: EngineRelease,
): boolean {
  if (major !== otherMajor) return major < otherMajor;
  return minor === otherMinor ? patch < otherPatch : minor < otherMinor;
}
