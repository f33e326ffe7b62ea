/** Interprets the output of package managers: progress for the status line, and errors. */

export interface Failure {
  cause: string;
  fix: string;
}

/** Returns the progress that a line of output reports; undefined if none. */
export function installProgress(line: string): string | undefined {
  const apt = /^(Get:\d+|Unpacking|Setting up) .*?([a-z0-9][a-z0-9+.-]+)(?::\w+)? \(?[0-9]/.exec(line);
  if (apt?.[1] && apt[2]) return `${apt[1].startsWith('Get') ? 'downloading' : apt[1].toLowerCase()} ${apt[2]}`;
  const dnf = /^(?:\[\d+\/\d+\])? *(Installing|Upgrading|Downgrading|Removing|Erasing) *:? ([a-z0-9][\w+.-]*?)-\d/.exec(
    line,
  );
  return dnf?.[1] && dnf[2] ? `${dnf[1].toLowerCase()} ${dnf[2]}` : undefined;
}

/** Returns the cause of a failed installation as reported by apt, and a fix. */
export function aptFailure(stdout: string, stderr: string): Failure {
  const lines = linesOf(stdout, stderr);
  const isTelling = (line: string): boolean =>
    /^E: |^dpkg: error|No space left|has version|in no repository/.test(line);
  // dpkg prints the reason on the line after its error.
  const telling = lines.filter((line, at) => isTelling(line) || /^dpkg: error .*:$/.test(lines[at - 1] ?? ''));
  // apt only warns of a mirror that it can't reach, and then misses its packages.
  const unreachable = lines.find((line) => line.startsWith('W: Failed to fetch'));
  const missing = telling.find((line) => NOT_OFFERED.test(line));
  if (unreachable && missing) return { cause: `${unreachable}; ${missing}`, fix: `${NETWORK}; or ${VERSION}` };
  return explain(
    telling,
    lines,
    APT_FIXES,
    'check the complete output on the machine: /var/log/apt/term.log; then run it again',
  );
}

/** Returns the cause of a failed installation as reported by dnf, and a fix. */
export function dnfFailure(stdout: string, stderr: string): Failure {
  const lines = linesOf(stdout, stderr);
  const isTelling = (line: string): boolean =>
    /^(Error|Problem.*|curl): |^Error$|^- |No match for argument|has version|No space left|GPG check FAILED|needs? .*space/.test(
      line,
    );
  const telling = lines.filter((line) => isTelling(line) && line !== 'Error:');
  return explain(
    telling,
    lines,
    DNF_FIXES,
    'check the complete output on the machine: /var/log/dnf*.log; then run it again',
  );
}

function linesOf(stdout: string, stderr: string): string[] {
  return `${stdout}\n${stderr}`.split('\n').map((line) => line.trim());
}

type Fixes = { pattern: RegExp; fix: string }[];

/** Shows the first errors, as they cause the others. Without any known error, shows the last lines. */
function explain(telling: string[], lines: string[], fixes: Fixes, otherwise: string): Failure {
  const shown = telling.length > 0 ? [...new Set(telling)].slice(0, 3) : lines.filter(Boolean).slice(-3);
  const cause = shown.join('; ');
  return { cause, fix: fixes.find(({ pattern }) => pattern.test(cause))?.fix ?? otherwise };
}

const SPACE = 'free some space or give the machine a larger disk; the next run completes the installation';
const VERSION = 'choose a version that the machine’s repositories contain, or set engine.source to one that does';
const NETWORK = 'check the machine’s network, DNS and apt sources';
const NOT_OFFERED = /has version|in no repository|Unable to locate|no installation candidate/;

const APT_FIXES: Fixes = [
  {
    pattern: /Conflicting values set for option/,
    fix: 'remove the older entry of this repository from the other file, then run it again',
  },
  { pattern: /repair would remove/, fix: 'install what they need or remove them, then run it again' },
  { pattern: /No space left|not have enough free space/i, fix: SPACE },
  {
    pattern: /is not signed|NO_PUBKEY|couldn't be verified|invalid signature/i,
    fix: 'set the fingerprint and key of engine.source to those that the repository is signed with',
  },
  { pattern: NOT_OFFERED, fix: VERSION },
  {
    pattern: /does not have a Release file|404 +Not Found/,
    fix: 'check the address, suite and components of engine.source: the repository does not contain them',
  },
  {
    pattern: /Temporary failure resolving|Could not connect|Unable to fetch|Failed to fetch/,
    fix: NETWORK,
  },
  { pattern: /lock/, fix: 'another apt is running on the machine; run it again when it has finished' },
];

const DNF_FIXES: Fixes = [
  { pattern: /No space left|needs? .*space/i, fix: SPACE },
  {
    pattern: /GPG check FAILED|key.*not|not signed/i,
    fix: 'set the fingerprint and key of engine.source to those that the packages are signed with',
  },
  {
    pattern: /dnf-command\(versionlock\)/,
    fix: 'add python3-dnf-plugin-versionlock to the machine’s repositories, or remove engine.version',
  },
  { pattern: /has version|No match for argument|Unable to find a match/, fix: VERSION },
  {
    pattern: /Failed to download metadata|Status code: 404|Cannot download repomd/,
    fix: 'check the address of engine.source, and the machine’s network',
  },
];
