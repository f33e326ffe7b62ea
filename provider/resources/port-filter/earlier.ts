/**
 * The earlier settings that stay in force in a machine's filter until a run has updated its stacks. Deleting the old
 * resource ends these settings, and a delete can't change the new resource's state. So they are stored on the machine.
 */
import { EARLIER_RULES_FILE as FILE } from '../../../core/hosts/published-ports';
import { type SshConnection } from '../../../core/ssh/session';
import { type FilterState } from '../../run/checked-resources';

const SECONDS = 60;

/** Returns the earlier settings, the newest first. */
export async function readEarlier(ssh: SshConnection, signal: AbortSignal): Promise<FilterState[]> {
  const command = `[ ! -e ${FILE} ] || cat ${FILE}`;
  const text = await ssh.run('reading its earlier rules for ports', command, { signal, timeoutSeconds: SECONDS });
  return text.trim() === '' ? [] : (JSON.parse(text) as FilterState[]);
}

export async function writeEarlier(
  ssh: SshConnection,
  earlier: readonly FilterState[],
  signal: AbortSignal,
): Promise<void> {
  const command =
    earlier.length === 0 ? `rm -f ${FILE}` : `cat >${FILE}.new && sync ${FILE}.new && mv ${FILE}.new ${FILE}`;
  const options = { signal, timeoutSeconds: SECONDS, ...(earlier.length > 0 && { stdin: JSON.stringify(earlier) }) };
  await ssh.run('storing its earlier rules for ports', command, options);
}
