/** Decides how ssh is started. Of two values for an option, ssh takes the first. */
import { type Connection } from '../connection';
import { algorithmsFor, formatHostKey, type PublicHostKey } from '../keys/host-key';
import { type Attempt, KEEPALIVE_MISSES } from '../link';
import { localPath } from '../local-files';
import { quote } from '../shell';
import { asArguments, destination, NO_EXTRAS, NO_OTHER_TRUST, pathValue, trustOnly } from './options';
import { ANSWER } from './scripts';
import { type Settings } from './settings';

export interface SshInvocation {
  arguments: string[];
  /** Contents of files in the folder of the process, by name. They are removed after the login. */
  files: Record<string, string>;
  /** Additional environment variables. */
  variables: Record<string, string>;
}

/** Names in the folder of the process. */
export const ASKPASS = 'askpass';
export const CONTROL = 'control';
export const KNOWN_HOSTS = 'known_hosts';

type Route = Pick<Attempt, 'keepaliveSeconds' | 'jumpHost'>;

/** Returns the plan to log in to a machine that has the pinned key. */
export function loginPlan(
  connection: Connection,
  settings: Settings,
  route: Route,
  folder: string,
  pinned: PublicHostKey,
): SshInvocation {
  const proof = proofOf(connection, folder);
  const options = [...proof.options, ...pinning(settings, folder, pinned), 'LogLevel=INFO'];
  return {
    arguments: masterArguments(connection, settings, route, folder, options),
    files: { ...proof.files, [KNOWN_HOSTS]: `* ${formatHostKey(pinned.blob)}\n` },
    variables: proof.variables,
  };
}

/**
 * Returns the plan to see a machine's host key without offering a login. ssh adds a key that it doesn't know to KNOWN_HOSTS.
 * @param preferred the type to ask for first. If it is given, ssh knows no key; otherwise those of the user
 */
export function firstContactPlan(
  connection: Connection,
  settings: Settings,
  route: Route,
  folder: string,
  preferred?: Pick<PublicHostKey, 'type'>,
): SshInvocation {
  const files = [`${folder}/${KNOWN_HOSTS}`, ...settings.userKnownHostsFiles].map(pathValue).join(' ');
  const ofUser = [`UserKnownHostsFile=${files}`, 'NoHostAuthenticationForLocalhost=no', 'CheckHostIP=no'];
  const options = [
    'StrictHostKeyChecking=accept-new',
    ...(preferred ? pinning(settings, folder, preferred) : ofUser),
    'PreferredAuthentications=none',
    'BatchMode=yes',
    'LogLevel=DEBUG1',
    'FingerprintHash=sha256',
  ];
  const args = masterArguments(connection, settings, route, folder, options);
  return { arguments: args, files: { [KNOWN_HOSTS]: '' }, variables: {} };
}

function masterArguments(
  connection: Connection,
  settings: Settings,
  { keepaliveSeconds, jumpHost }: Route,
  folder: string,
  own: readonly string[],
): string[] {
  const options = [
    ...own,
    'ControlMaster=yes',
    `ControlPath=${folder}/${CONTROL}`,
    'ControlPersist=no',
    `ServerAliveInterval=${Math.ceil(keepaliveSeconds)}`,
    `ServerAliveCountMax=${KEEPALIVE_MISSES}`,
    ...NO_EXTRAS,
    ...ifKnown(settings, ['ForkAfterAuthentication=no', 'GSSAPIKeyExchange=no']),
    ...(jumpHost?.controlPath === undefined ? [] : [`ProxyCommand=${through(jumpHost.controlPath)}`]),
  ];
  return ['-N', ...asArguments(options), ...destination(connection)];
}

/** Returns the command that connects through the login at a jump host, and fails if that has ended. */
function through(controlPath: string): string {
  const words = ['ssh', '-F', 'none', '-S', controlPath, '-o', 'ProxyCommand=false', '-W', '[%h]:%p', 'jump-host'];
  return words.map(quote).join(' ');
}

/** Returns the options to trust nothing but KNOWN_HOSTS, and to ask for one type of key first. */
function pinning(settings: Settings, folder: string, { type }: Pick<PublicHostKey, 'type'>): string[] {
  const { hostKeyAlgorithms: allowed } = settings;
  const first = allowed.filter((name) => algorithmsFor(type).includes(name.replace('-cert-v01@openssh.com', '')));
  return [
    ...trustOnly(`${folder}/${KNOWN_HOSTS}`),
    ...NO_OTHER_TRUST,
    ...ifKnown(settings, ['KnownHostsCommand=none']),
    ...ifKnown(settings, [`HostKeyAlgorithms=${[...new Set([...first, ...allowed])].join(',')}`]),
  ];
}

/** Leaves out the options that this version of ssh may refuse. */
function ifKnown({ names }: Settings, options: readonly string[]): string[] {
  return options.filter((option) => names.has(option.replace(/=.*/, '').toLowerCase()));
}

/** Returns how the user's identity is proven, in addition to what ssh's configuration says. */
function proofOf(connection: Connection, folder: string): Omit<SshInvocation, 'arguments'> & { options: string[] } {
  const { privateKey: key, privateKeyFile, agentSocketPath, password, privateKeyPassword } = connection;
  const keyFile = key === undefined ? privateKeyFile && localPath(privateKeyFile) : `${folder}/key`;
  const answers = {
    ...(password !== undefined && { password }),
    ...(privateKeyPassword !== undefined && { passphrase: privateKeyPassword }),
  };
  const hasAnswers = Object.keys(answers).length > 0;
  const isAsked = !hasAnswers && canAskUser();
  const options = [
    ...(keyFile ? [`IdentityFile=${pathValue(keyFile)}`, 'IdentitiesOnly=yes'] : []),
    ...(agentSocketPath ? [`IdentityAgent=${pathValue(localPath(agentSocketPath))}`] : []),
    `BatchMode=${hasAnswers || isAsked ? 'no' : 'yes'}`,
    // Further or empty passwords could lock the user out.
    ...(isAsked ? [] : ['NumberOfPasswordPrompts=1']),
    ...(password === undefined && !isAsked ? ['PasswordAuthentication=no', 'KbdInteractiveAuthentication=no'] : []),
  ];
  // Before OpenSSH 8.4, only DISPLAY makes ssh run the program.
  const { DISPLAY = 'none' } = process.env;
  return {
    options,
    files: {
      ...(key !== undefined && { key: `${key.trimEnd()}\n` }),
      ...(hasAnswers && { ...answers, [ASKPASS]: ANSWER }),
    },
    variables: hasAnswers ? { SSH_ASKPASS: `${folder}/${ASKPASS}`, SSH_ASKPASS_REQUIRE: 'force', DISPLAY } : {},
  };
}

/** Returns true if ssh can ask for a PIN or a code in a window. It has no terminal: Pulumi draws on that. */
function canAskUser(): boolean {
  const { SSH_ASKPASS, SSH_ASKPASS_REQUIRE, DISPLAY } = process.env;
  if (!SSH_ASKPASS || SSH_ASKPASS_REQUIRE === 'never') return false;
  return SSH_ASKPASS_REQUIRE === 'force' || Boolean(DISPLAY);
}
