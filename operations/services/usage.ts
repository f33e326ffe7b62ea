/** Asks a machine how full and how busy it is. */
import dataRootScript from '../../core/engine/data-root.sh';
import { parseUsage, type Usage } from '../../core/hosts/usage';
import usageScript from '../../core/hosts/usage.sh';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';

const USAGE_SECONDS = 20;

export async function readUsage(ssh: SshConnection, signal: AbortSignal): Promise<Usage> {
  const { command, stdin } = scriptCall({ shell: 'sh', text: dataRootScript + usageScript });
  const begin = Date.now();
  const text = await ssh.run('reading its memory and disks', command, { stdin, timeoutSeconds: USAGE_SECONDS, signal });
  return parseUsage(text, { begin, end: Date.now() });
}
