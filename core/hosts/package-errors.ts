/** Finds the cause of a failure in the output of apt or dnf, and chooses a fix for it. */
import { type PackageManager } from '../engine/distributions';
import { type Cause } from '../swarm/cause';

const FIXES = {
  listedTwice: 'remove the older entry of this repository from the other file, then run it again',
  brokenDependencies: 'install what they need or remove them, then run it again',
  fullDisk: 'free some space or give the machine a larger disk; the next run completes the installation',
  unreachable: 'check the machine’s network, DNS and apt sources',
  locked: 'another apt is running on the machine; run it again when it has finished',
};

/** Fixes that the caller supplies, as only the caller knows which settings chose the packages and repositories. */
export interface OwnFixes {
  unsignedRepository?: string;
  unsignedPackages?: string;
  missingRepository?: string;
  unreadableRepository?: string;
  notOffered?: string;
  noVersionLock?: string;
  /** For every problem without another fix. */
  otherwise: string;
}

interface OutputPatterns {
  /** Matches the lines that are errors. */
  error: RegExp;
  /** Patterns of known problems, each with the key of its fix. The first match counts. */
  problems: [keyof typeof FIXES | keyof OwnFixes, RegExp][];
}

// Besides the words of apt and dnf, the patterns match two messages of this project's scripts: "has version"
// (install-wanted.sh) and "repair would remove" (package-manager.sh).
const NOT_OFFERED = /has version|Unable to locate|no installation candidate/;
/** Root causes that may be printed after the errors that they led to. */
const LATE_REASON = /repair would remove|No space left|enough free space|needs? .*space/;

const PATTERNS: Record<PackageManager, OutputPatterns> = {
  apt: {
    error: /^E: |^dpkg: error|No space left|has version/,
    problems: [
      ['listedTwice', /Conflicting values set for option/],
      ['brokenDependencies', /repair would remove/],
      ['fullDisk', /No space left|enough free space/i],
      ['unsignedRepository', /is not signed|NO_PUBKEY|couldn't be verified|invalid signature/i],
      ['notOffered', NOT_OFFERED],
      ['missingRepository', /(does not have|no longer has) a Release file|404 +Not Found/],
      ['unreachable', /Temporary failure resolving|Could not connect|Unable to fetch|Failed to fetch/],
      ['locked', /\block(ed)?\b/],
    ],
  },
  dnf: {
    error:
      /^(Error|Problem.*|curl): |^Error$|^- |No match for argument|has version|No space left|GPG check FAILED|needs? .*space/,
    problems: [
      ['fullDisk', /No space left|needs? .*space/i],
      ['unsignedPackages', /GPG check FAILED|key.*not|not signed/i],
      ['noVersionLock', /dnf-command\(versionlock\)/],
      ['notOffered', /has version|No match for argument|Unable to find a match/],
      ['unreadableRepository', /Failed to download metadata|Status code: 404|Cannot download repomd/],
    ],
  },
};

/**
 * Returns the cause of a failure, and a fix. The cause has the first three errors, as they cause the others, and the
 * first {@link LATE_REASON}. If no line is recognized as an error, it has the last three lines.
 * @param manager default: apt if the output has messages in its form, else dnf
 */
export function packageFailure(
  output: string,
  ownFixes: OwnFixes,
  manager: PackageManager = /^(E|W|dpkg): /m.test(output) ? 'apt' : 'dnf',
): Cause {
  const { error, problems } = PATTERNS[manager];
  const fixes = { ...ownFixes, ...FIXES };
  const lines = output.split('\n').map((line) => line.trim());
  // dpkg prints the reason on the line after its error.
  const errors = lines.filter((line, at) => error.test(line) || /^dpkg: error .*:$/.test(lines[at - 1] ?? ''));
  const lateReason = errors.filter((line) => LATE_REASON.test(line)).slice(0, 1);
  // apt only warns of a mirror that it can't reach, and then fails as a package is missing. Both lines are shown.
  const mirror = lines.find((line) => line.startsWith('W: Failed to fetch'));
  const missing = errors.find((line) => NOT_OFFERED.test(line));
  if (mirror && missing && lateReason.length === 0)
    return { cause: `${mirror}; ${missing}`, fix: `${fixes.unreachable}; or ${fixes.notOffered ?? fixes.otherwise}` };
  const firstErrors = [...new Set(errors)].slice(0, 3);
  const shown =
    firstErrors.length > 0 ? [...new Set([...firstErrors, ...lateReason])] : lines.filter(Boolean).slice(-3);
  const cause = shown.join('; ');
  const [problem = 'otherwise'] = problems.find(([, pattern]) => pattern.test(cause)) ?? [];
  return { cause, fix: fixes[problem] ?? fixes.otherwise };
}
