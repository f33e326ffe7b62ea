/**
 * The SSH client for `client: openssh`: this computer's `ssh`, with everything that the user's configuration offers.
 * One process of ssh logs in to a machine. All channels are then opened through its control socket (multiplexer.ts).
 */
import { untilAborted } from '../../time-limit';
import { type Connection } from '../connection';
import { HostKeyError, OpenSshError, expectedHostKey, revocationOf } from '../errors/dial-errors';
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
  const expected = expectedHostKey(connection);
  if (!expected) throw new OpenSshError('host-key', 'no host key is pinned');
  const settings = await readSettings(connection, attempt.signal);
  refuseRevoked(expected.blob, revokedFor(connection, settings));
  const ssh = new SshProcess(connection, attempt, (folder) =>
    loginPlan(connection, settings, attempt, folder, expected),
  );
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
    // ssh has refused a host key, but says neither which key, nor whether it was the machine's or a jump host's.
    // So read the machine's key: if that is the expected one, the error of ssh stands.
    const shown = await shownKey(connection, settings, attempt, expected);
    throw shown.equals(expected.blob) ? error : new HostKeyError(expected.blob, shown);
  }
}

/**
 * Returns the machine's host key. Without a `known` key, this is the first contact: ssh then checks the key against the
 * user's own known_hosts, with its certificate authorities and revocations.
 */
async function readHostKey(connection: Connection, attempt: Attempt, known?: PublicHostKey): Promise<Buffer> {
  const settings = await readSettings(connection, attempt.signal);
  if (known) return shownKey(connection, settings, attempt, known);
  const { added, log } = await contact(connection, attempt, (folder) =>
    firstContactPlan(connection, settings, attempt, folder),
  );
  // If the user's known_hosts has the key, ssh only logs its fingerprint. A second contact then reads the whole key,
  // which has to match that fingerprint.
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

/**
 * Runs ssh without credentials. A refused login is the normal end, if the machine has proven its host key before.
 * @returns the host key that ssh has added to the temporary known_hosts, and its log
 */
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
