/** Asks `ssh -G` what its configuration says about a machine. */
import { execFile } from 'node:child_process';
import { type Connection, DEFAULT_PORT, DEFAULT_USER } from '../connection';
import { OpenSshError } from '../errors/dial-errors';
import { lastLines } from '../output';
import { destination } from './options';

export interface Settings {
  user: string;
  /** The real host name or address, if the connection's host is an alias in ~/.ssh/config; otherwise that host. */
  hostName: string;
  /** The machine as known_hosts names it. */
  knownAs: { host: string; port: number };
  userKnownHostsFiles: string[];
  globalKnownHostsFiles: string[];
  hostKeyAlgorithms: string[];
  /** Names of the options that have a value, in lower case. This version of ssh may not know the others. */
  names: ReadonlySet<string>;
}

/** @throws OpenSshError if ssh is missing, or refuses its configuration */
export function readSettings(connection: Connection, signal: AbortSignal): Promise<Settings> {
  return new Promise((resolve, reject) => {
    const options = { signal, env: process.env };
    execFile('ssh', ['-G', '-T', ...destination(connection)], options, (error, stdout, stderr) => {
      if (!error) resolve(parseSettings(stdout));
      else if (error.code !== 'ENOENT') reject(new OpenSshError('credentials', lastLines(stderr) || error.message));
      else {
        const fix = 'install OpenSSH, or remove `client: openssh` from the environment file';
        reject(new OpenSshError('credentials', 'this computer has no program ssh', fix));
      }
    });
  });
}

export function parseSettings(output: string): Settings {
  const values = new Map(
    output.split('\n').map((line): [string, string] => {
      const [name = '', ...words] = line.trim().split(' ');
      return [name, words.join(' ')];
    }),
  );
  // The paths aren't quoted, and may contain spaces.
  const files = (name: string): string[] =>
    (values.get(name) ?? '').split(/ (?=[/~])/).filter((file) => !['', 'none'].includes(file));
  const hostName = values.get('hostname') ?? '';
  const alias = values.get('hostkeyalias');
  const port = Number(values.get('port')) || DEFAULT_PORT;
  return {
    user: values.get('user') ?? DEFAULT_USER,
    hostName,
    // ssh looks up a `HostKeyAlias` without a port, which is how known_hosts writes the default port.
    knownAs: alias === undefined ? { host: hostName, port } : { host: alias, port: DEFAULT_PORT },
    userKnownHostsFiles: files('userknownhostsfile'),
    globalKnownHostsFiles: files('globalknownhostsfile'),
    hostKeyAlgorithms: values.get('hostkeyalgorithms')?.split(',') ?? [],
    names: new Set(values.keys()),
  };
}
