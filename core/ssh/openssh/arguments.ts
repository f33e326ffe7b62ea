/**
 * Builds the arguments, files and variables with which this computer's `ssh` is started, for a login or to read a host
 * key. Each ssh runs as a ControlMaster, and has a temporary `folder` for its socket and files (process.ts).
 * `settings` is what the user's own configuration says about the machine (`ssh -G`).
 *
 * The order of the options matters: of two values for an option, ssh takes the first.
 */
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

/** Returns how to start ssh for a login. It then trusts only the expected host key. */
export function loginPlan(
  connection: Connection,
  settings: Settings,
  route: Route,
  folder: string,
  expectedKey: PublicHostKey,
): SshInvocation {
  const credentials = credentialsOf(connection, folder);
  const options = [...credentials.options, ...hostKeyOptions(settings, folder, expectedKey), 'LogLevel=INFO'];
  return {
    arguments: masterArguments(connection, settings, route, folder, options),
    files: { ...credentials.files, [KNOWN_HOSTS]: `* ${formatHostKey(expectedKey.blob)}\n` },
    variables: credentials.variables,
  };
}

/**
 * Returns how to start ssh to see a machine's host key, without offering credentials. If ssh doesn't know the key, it
 * writes it to the empty KNOWN_HOSTS in the folder, where the caller reads it.
 * @param preferred the type of key to ask for first. If it is given, ssh ignores the user's known_hosts files, and so
 * always writes the key. Otherwise ssh also checks the key against those files
 */
export function firstContactPlan(
  connection: Connection,
  settings: Settings,
  route: Route,
  folder: string,
  preferred?: Pick<PublicHostKey, 'type'>,
): SshInvocation {
  const files = [`${folder}/${KNOWN_HOSTS}`, ...settings.userKnownHostsFiles].map(pathValue).join(' ');
  const withUserKnownHosts = [`UserKnownHostsFile=${files}`, 'NoHostAuthenticationForLocalhost=no', 'CheckHostIP=no'];
  const options = [
    'StrictHostKeyChecking=accept-new',
    ...(preferred ? hostKeyOptions(settings, folder, preferred) : withUserKnownHosts),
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
  firstOptions: readonly string[],
): string[] {
  const options = [
    ...firstOptions,
    'ControlMaster=yes',
    `ControlPath=${folder}/${CONTROL}`,
    'ControlPersist=no',
    `ServerAliveInterval=${Math.ceil(keepaliveSeconds)}`,
    `ServerAliveCountMax=${KEEPALIVE_MISSES}`,
    ...NO_EXTRAS,
    ...ifKnown(settings, ['ForkAfterAuthentication=no', 'GSSAPIKeyExchange=no']),
    ...(jumpHost?.controlPath === undefined ? [] : [`ProxyCommand=${proxyCommandThrough(jumpHost.controlPath)}`]),
  ];
  return ['-N', ...asArguments(options), ...destination(connection)];
}

/** Returns the command that connects through the login at a jump host, and fails if that has ended. */
function proxyCommandThrough(controlPath: string): string {
  // ssh only uses the socket (-S), so `jump-host` is a placeholder. If the socket is gone, ssh would connect by itself:
  // `ProxyCommand=false` prevents that.
  const words = ['ssh', '-F', 'none', '-S', controlPath, '-o', 'ProxyCommand=false', '-W', '[%h]:%p', 'jump-host'];
  return words.map(quote).join(' ');
}

/** Returns the options to trust nothing but KNOWN_HOSTS, and to ask for one type of key first. */
function hostKeyOptions(settings: Settings, folder: string, { type }: Pick<PublicHostKey, 'type'>): string[] {
  const { hostKeyAlgorithms: allowed } = settings;
  // The algorithms of this type include those for its certificates, such as `ssh-ed25519-cert-v01@openssh.com`.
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

/**
 * Returns the options, files and variables that give ssh the connection's key, agent and passwords, in addition to what
 * its configuration says. A password or passphrase goes into a file, from which the script ASKPASS answers ssh.
 */
function credentialsOf(
  connection: Connection,
  folder: string,
): Omit<SshInvocation, 'arguments'> & { options: string[] } {
  const { privateKey: key, privateKeyFile, agentSocketPath, password, privateKeyPassword } = connection;
  const keyFile = key === undefined ? privateKeyFile && localPath(privateKeyFile) : `${folder}/key`;
  const answers = {
    ...(password !== undefined && { password }),
    ...(privateKeyPassword !== undefined && { passphrase: privateKeyPassword }),
  };
  const hasAnswers = Object.keys(answers).length > 0;
  const mayAskUser = !hasAnswers && canAskUser();
  const options = [
    ...(keyFile ? [`IdentityFile=${pathValue(keyFile)}`, 'IdentitiesOnly=yes'] : []),
    ...(agentSocketPath ? [`IdentityAgent=${pathValue(localPath(agentSocketPath))}`] : []),
    `BatchMode=${hasAnswers || mayAskUser ? 'no' : 'yes'}`,
    // Unless a person answers, try a password once, and only if there is one: wrong attempts could lock the user out.
    ...(mayAskUser ? [] : ['NumberOfPasswordPrompts=1']),
    ...(password === undefined && !mayAskUser ? ['PasswordAuthentication=no', 'KbdInteractiveAuthentication=no'] : []),
  ];
  // Before OpenSSH 8.4, only DISPLAY makes ssh run the program in SSH_ASKPASS.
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

/** Returns true if ssh can ask for a PIN or a code in a window. It can't use the terminal, where Pulumi draws. */
function canAskUser(): boolean {
  const { SSH_ASKPASS, SSH_ASKPASS_REQUIRE, DISPLAY } = process.env;
  if (!SSH_ASKPASS || SSH_ASKPASS_REQUIRE === 'never') return false;
  return SSH_ASKPASS_REQUIRE === 'force' || Boolean(DISPLAY);
}
