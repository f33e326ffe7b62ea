/**
 * A relay is `docker system dial-stdio` on a machine: a process that joins its standard input and output to Docker's
 * socket. It is used where sshd can't or won't forward that socket.
 */
import { type Explanation } from '../errors';
import { type ExecResult } from './channel';
import { lastLines } from './output';
import { quote } from './shell';

export function relayCommand(socketPath: string): string {
  return `docker --host ${quote(`unix://${socketPath}`)} system dial-stdio`;
}

/** Exit code of a shell for a program that it can't find. */
const NOT_FOUND = 127;

/** Explains why a relay has exited without ever reaching the socket. Returns undefined if it has exited otherwise. */
export function explainClosedSocket(
  path: string,
  user: string,
  { code, stderr }: Pick<ExecResult, 'code' | 'stderr'>,
): Explanation | undefined {
  if (code === NOT_FOUND) {
    const cause = `${path} can't be reached: Docker isn't installed, or lacks its program docker (${lastLines(stderr)})`;
    return {
      code: 'unreachable',
      cause,
      fix: 'if Docker runs there, install its command line: docker-cli or docker-ce-cli',
    };
  }
  if (!stderr.includes('failed to open the raw stream connection')) return undefined;
  if (!/permission denied/i.test(stderr)) return { code: 'unreachable', cause: `no process listens at ${path}` };
  return {
    code: 'unreachable',
    cause: `user ${user} may not open ${path}`,
    fix: 'set `sudo: true` under `ssh`, or log in as root',
  };
}
