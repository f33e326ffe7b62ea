/** Finds out from the journal of docker.service why dockerd has ended. */

export interface DockerCrash {
  /** One line. */
  error: string;
  /** True if it has panicked within swarm's code, as it does over damaged files in its folder `swarm`. */
  isInSwarm: boolean;
}

const FATAL = /^(panic: |fatal error: |failed to start daemon|unable to configure |time="[^"]*" level=fatal )/;

interface Entry {
  isOfSystemd: boolean;
  text: string;
}

/**
 * Finds the last run of dockerd that has failed, and returns its error: the first fatal line, or else the first line
 * that isn't a log record, or else systemd's line about the exit.
 * @param lines of `journalctl --output=short-unix`, such as `1799168000.1 node1 dockerd[612]: panic: bad page`
 * @returns undefined if they show no failure
 */
export function lastCrash(lines: readonly string[]): DockerCrash | undefined {
  const entries = lines.map(entryOf);
  const end = entries.findLastIndex(({ isOfSystemd, text }) => isOfSystemd && text.includes('Failed with result'));
  if (end < 0) return undefined;
  const begin = entries
    .slice(0, end)
    .findLastIndex(({ isOfSystemd, text }) => isOfSystemd && text.startsWith('Starting '));
  const run = entries.slice(begin + 1, end + 1);
  const printed = run.filter(({ isOfSystemd, text }) => !isOfSystemd && text !== '').map(({ text }) => text);
  // dockerd logs its work as records. Other errors that end it, such as an unknown flag, are plain text.
  const fatal = printed.find((text) => FATAL.test(text));
  const plain = printed.find((text) => !/^(time="|\{")/.test(text));
  const exit = run.find(({ isOfSystemd, text }) => isOfSystemd && /exited|Failed/.test(text))?.text ?? '';
  const stackTrace = fatal === undefined ? [] : printed.slice(printed.indexOf(fatal));
  // The error names the first of Docker's own Go packages in the stack trace, which tells which database is damaged.
  const goPackage = stackTrace.map((text) => /^github\.com\/(?:docker|moby)\/([\w/-]+)/.exec(text)?.[1]).find(Boolean);
  const error = (fatal ?? plain ?? exit).replace(/^time="[^"]*" level=fatal msg=/, '');
  return {
    error: goPackage === undefined ? error : `${error} (in ${goPackage})`,
    isInSwarm: stackTrace.some((text) => text.includes('/swarmkit')),
  };
}

function entryOf(line: string): Entry {
  const [, program, text = line] = /^[\d.]+ \S+ (\S+?)(?:\[\d+\])?: ?(.*)$/.exec(line) ?? [];
  // Between fork and exec, systemd logs under the name `(dockerd)`.
  return { isOfSystemd: program === 'systemd' || text.startsWith('docker.service: '), text: text.trim() };
}
