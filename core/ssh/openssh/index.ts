/**
 * This computer's `ssh` as the client, with everything that its configuration offers. It only logs in: one process per
 * machine, which then carries all channels for us (multiplexer.ts).
 */
import { untilAborted } from '../../time-limit';
import { type Connection } from '../connection';
import { HostKeyError, OpenSshError, pinnedKey, revocationOf } from '../errors/dial-errors';
import { parseHostKey, type PublicHostKey } from '../keys/host-key';
import { type Attempt, type Link, type SshDialer } from '../link';
import { type RevokedKey, revokedKeys } from '../local-files';
import { firstContactPlan, loginPlan, type SshInvocation } from './arguments';
import { acceptedKey, isAcceptedKey } from './messages';
import { Multiplexer } from './multiplexer';
import { SshProcess } from './process';
import { readSettings, type Settings } from './settings';

export const openSsh: SshDialer = { logIn, readHostKey };

async function logIn(connection: Connection, attempt: Attempt): Promise<Link> {
  const pinned = pinnedKey(connection);
  if (!pinned) throw new OpenSshError('host-key', 'no host key is pinned');
  const settings = await readSettings(connection, attempt.signal);
  refuseRevoked(pinned.blob, revokedFor(connection, settings));
  const ssh = new SshProcess(connection, attempt, (folder) => loginPlan(connection, settings, attempt, folder, pinned));
  try {
    const channels = new Multiplexer(await ssh.loggedIn());
    channels.onceLost(() => void ssh.stop());
    await untilAborted(attempt.signal, channels.ready);
    return {
      user: settings.user,
      controlPath: ssh.controlPath,
      open: channels.open.bind(channels),
      onceLost: channels.onceLost.bind(channels),
      close: () => {
        channels.close();
        return ssh.stop();
      },
    };
  } catch (error) {
    await ssh.stop();
    if (!(error instanceof OpenSshError) || error.code !== 'host-key') throw error;
    // ssh says neither which key it was shown, nor whether it was that of a jump host.
    const shown = await shownKey(connection, settings, attempt, pinned);
    throw shown.equals(pinned.blob) ? error : new HostKeyError(pinned.blob, shown);
  }
}

/** On first contact, ssh judges the key by the user's own known_hosts, with its authorities and revocations. */
async function readHostKey(connection: Connection, attempt: Attempt, known?: PublicHostKey): Promise<Buffer> {
  const settings = await readSettings(connection, attempt.signal);
  if (known) return shownKey(connection, settings, attempt, known);
  const { added, log } = await contact(connection, attempt, (folder) =>
    firstContactPlan(connection, settings, attempt, folder),
  );
  // Of a key that it knows, ssh only prints the fingerprint.
  const key = added ?? (await shownKey(connection, settings, attempt, acceptedKey(log)));
  if (!added && !isAcceptedKey(key, log)) throw new OpenSshError('host-key', 'it shows changing host keys');
  refuseRevoked(key, revokedFor(connection, settings));
  return key;
}

/** Returns the key that the machine shows, whichever it is. */
async function shownKey(
  connection: Connection,
  settings: Settings,
  attempt: Attempt,
  preferred: Pick<PublicHostKey, 'type'>,
): Promise<Buffer> {
  const { added } = await contact(connection, attempt, (folder) =>
    firstContactPlan(connection, settings, attempt, folder, preferred),
  );
  if (!added) throw new OpenSshError('host-key', 'it shows no host key of a supported type');
  return added;
}

/** Runs ssh up to the login. @returns the host key that it has added to the temporary known_hosts, and its log */
async function contact(
  connection: Connection,
  attempt: Attempt,
  plan: (folder: string) => SshInvocation,
): Promise<{ added?: Buffer; log: string }> {
  const ssh = new SshProcess(connection, { signal: attempt.signal }, plan);
  try {
    // Some servers, such as Tailscale's, let users in without a key.
    await ssh.loggedIn().then(
      (socket) => socket.destroy(),
      (error: unknown) => {
        if (!(error instanceof OpenSshError && error.code === 'login' && ssh.hasProvenHostKey())) throw error;
      },
    );
    return { added: parseHostKey(ssh.knownHosts())?.blob, log: ssh.log() };
  } finally {
    await ssh.stop();
  }
}

function revokedFor({ knownHostsFile }: Connection, settings: Settings): RevokedKey[] {
  const files = [knownHostsFile ?? [], settings.userKnownHostsFiles, settings.globalKnownHostsFiles].flat();
  return revokedKeys(files, settings.knownAs.host, settings.knownAs.port);
}

function refuseRevoked(key: Buffer, revoked: readonly RevokedKey[]): void {
  const refusal = revocationOf(key, revoked);
  if (refusal) throw refusal;
}
