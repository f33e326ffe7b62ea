/** Asks a machine how full and how busy it is. */
import { parseUsage, type Usage } from '../../core/hosts/usage';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import usageScript from './usage.sh';

const USAGE_SECONDS = 20;

export async function readUsage(ssh: SshConnection, signal: AbortSignal): Promise<Usage> {
  const { command, stdin } = scriptCall({ shell: 'sh', text: usageScript });
  const begin = Date.now();
  const text = await ssh.run('reading its memory and disks', command, { stdin, timeoutSeconds: USAGE_SECONDS, signal });
  return parseUsage(text, { begin, end: Date.now() });
}
