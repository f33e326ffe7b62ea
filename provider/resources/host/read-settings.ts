/**
 * Reads the current settings of a host. Each part of the host, such as `sysctl` or `firewall`, has an inspect script,
 * which gets the variables of its set-up, and prints both the current and the wanted value of each setting.
 */
import { hostCall, type HostScript } from '../../../core/hosts/script';
import { type SshConnection } from '../../../core/ssh/session';
import begin from './inspect/begin.sh';
import { type Part } from './parts';
import { partOf, type SettingsByPath } from './properties';

/** The result of reading the settings. */
export interface HostState {
  found: SettingsByPath;
  /** The wanted settings. They are wrong if the parts were made without the list of other hosts, as in a refresh. */
  wanted: SettingsByPath;
}

/** Timeout in seconds: on a busy small board each process is slow, and so may be network folders. */
const INSPECT_SECONDS = 120;

/** Reads the settings with one command, which changes nothing. @throws StepError if that fails */
export async function readSettings(
  ssh: Pick<SshConnection, 'run' | 'machine'>,
  parts: readonly Part[],
  signal: AbortSignal,
): Promise<HostState> {
  const { command, stdin } = hostCall(ssh.machine, inspectScripts(parts), INSPECT_SECONDS);
  const output = await ssh.run('checking the host', command, { stdin, timeoutSeconds: INSPECT_SECONDS + 60, signal });
  return parseSettings(output);
}

/** Returns the scripts that read the settings. */
export function inspectScripts(parts: readonly Part[]): HostScript[] {
  const scripts = parts.map(({ inspectScript: script, setupScripts }) => {
    return {
      script,
      variables: Object.assign({}, ...setupScripts.map(({ variables }) => variables)) as SettingsByPath,
    };
  });
  return [{ script: begin }, ...scripts];
}

/** Parses lines with a path, the current setting and the wanted one, separated by tabs. */
export function parseSettings(output: string): HostState {
  const state: HostState = { found: {}, wanted: {} };
  for (const line of output.split('\n')) {
    const [path = '', found = '', wanted = ''] = line.split('\t');
    if (found !== '') state.found[path] = found;
    if (wanted !== '') state.wanted[path] = wanted;
  }
  return state;
}

/** Returns the sorted paths of the settings that differ. */
export function differingPaths(one: SettingsByPath, other: SettingsByPath): string[] {
  const paths = [...new Set([...Object.keys(one), ...Object.keys(other)])];
  return paths.filter((path) => one[path] !== other[path]).sort();
}

/** Returns the parts that have to be set up. */
export function unfinishedParts(parts: readonly Part[], { found, wanted }: HostState): Part[] {
  const names = new Set(differingPaths(found, wanted).map(partOf));
  return parts.filter(({ name }) => names.has(name));
}
