/** The logins that need nothing but the lab's root file system. */
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { EngineApi } from '../../../core/docker/engine-api';
import { ALIAS, type Login, PASSWORD, type Row, type Scene } from './table';
import { tryRefusedTerminal, tryTerminal } from './terminal';

export const NO_PASSWORD = 'ALL=(ALL) NOPASSWD: ALL';
export const WITH_PASSWORD = 'ALL=(ALL) ALL';

/** The sshd that only the machine itself can reach. */
const BEHIND = { host: '127.0.0.9', port: 2222 };

/** An agent whose eighth key is the right one. */
function crowdedAgent(scene: Scene): Promise<string> {
  const others = Array.from({ length: 7 }, (_, index) => `other${index}`);
  for (const name of others) scene.machine.makeKey(name);
  return scene.agent(...others, 'key');
}

/** Signs a key. @returns the public key of the authority */
function sign({ machine }: Scene, key: string, ...options: string[]): string {
  const authority = machine.makeKey('authority');
  execFileSync('ssh-keygen', [
    '-q',
    '-s',
    machine.path('authority'),
    '-I',
    'test',
    ...options,
    machine.path(`${key}.pub`),
  ]);
  return authority;
}

/** Settings for a login that ssh_config doesn't have. */
const withoutKey = ({ machine }: Scene): Login => ({ config: `IdentityFile ${machine.path('none')}` });

const ROUTES: Row[] = [
  {
    name: 'an alias',
    login: { node: { host: ALIAS } },
    builtInLacks: /the host name alpha.invalid cannot be resolved/,
  },
  {
    name: 'ProxyJump',
    login: { config: `HostName ${BEHIND.host}\nPort ${BEHIND.port}\nProxyJump gate`, node: { host: ALIAS } },
    builtInLacks: /cannot be resolved/,
  },
  {
    name: 'ProxyCommand, beside settings for a terminal',
    isRare: true,
    login: {
      config: `HostName i-0123\nProxyCommand ssh -W ${BEHIND.host}:${BEHIND.port} gate\nRemoteCommand tmux\nRequestTTY force\nLogLevel QUIET\nControlMaster auto\nControlPersist yes`,
      node: { host: ALIAS },
      judge: ['-o', 'RemoteCommand=none'],
    },
    builtInLacks: /cannot be resolved/,
  },
  {
    name: 'a jump host of the environment file',
    login: ({ machine }) => ({
      config: `HostName ${BEHIND.host}\nPort ${BEHIND.port}\nHost ${BEHIND.host}\nHostName ${BEHIND.host}`,
      both: { jumpHost: { host: '127.0.0.1', port: machine.port } },
      node: BEHIND,
      judge: ['-J', 'gate'],
    }),
  },
];

const KEYS: Row[] = [
  {
    name: 'a key that is not authorized',
    isRare: true,
    login: { keyOptions: '#' },
    refusal: /connecting over SSH failed: .*(Permission denied \(publickey\)|user root was refused)/,
  },
  {
    name: 'an agent with eight keys',
    isRare: true,
    login: async (scene) => {
      const agentSocketPath = await crowdedAgent(scene);
      const config = `IdentityFile ${scene.machine.path('none')}\nIdentityAgent ${agentSocketPath}`;
      return { config, builtIn: { agentSocketPath, privateKeyFile: undefined } };
    },
    refusal: /Too many authentication failures.*\n {2}fix: .*privateKeyFile/,
  },
  {
    name: 'a public key that chooses among the eight keys of an agent',
    login: async (scene) => {
      const agentSocketPath = await crowdedAgent(scene);
      const privateKeyFile = scene.machine.write('chosen.pub', scene.machine.read('key.pub'), 0o600);
      const judge = ['-i', privateKeyFile, '-o', `IdentityAgent=${agentSocketPath}`];
      return { ...withoutKey(scene), both: { agentSocketPath, privateKeyFile }, judge };
    },
  },
  {
    name: 'a key with a passphrase',
    isRare: true,
    login: (scene) => {
      const keyOptions = `${scene.machine.makeKey('locked', '-N', PASSWORD, '-a', '1')}\n#`;
      const both = { privateKeyFile: scene.machine.path('locked'), privateKeyPassword: PASSWORD };
      return { ...withoutKey(scene), keyOptions, both, judge: ['-i', both.privateKeyFile] };
    },
  },
  {
    name: 'a password',
    isRare: true,
    login: (scene) => ({
      ...withoutKey(scene),
      user: 'typist',
      hasPassword: true,
      sudoers: NO_PASSWORD,
      sshd: 'PasswordAuthentication yes',
      both: { password: PASSWORD },
      builtIn: { privateKeyFile: undefined },
    }),
  },
  {
    name: 'a user certificate',
    login: (scene) => {
      const { machine } = scene;
      machine.makeKey('signed');
      sign(scene, 'signed', '-n', 'root');
      return {
        sshd: `TrustedUserCAKeys ${machine.path('authority.pub')}`,
        config: `IdentityFile ${machine.path('signed')}`,
        builtIn: { privateKeyFile: machine.path('signed') },
      };
    },
    builtInLacks: /uses no certificates/,
  },
];

const HOST_KEYS: Row[] = [
  {
    name: 'a revoked host key, beside one of another type',
    login: ({ machine }) => ({ knownHosts: `@revoked * ${machine.read('host.pub')}` }),
    refusal: /revoked/,
  },
  {
    name: 'a revoked host key that is pinned',
    isRare: true,
    login: ({ machine }) => ({
      knownHosts: `@revoked * ${machine.read('host.pub')}`,
      node: { hostKey: machine.read('host.pub').trim() },
    }),
    refusal: /its host key ssh-ed25519 SHA256:\S+ is marked @revoked in \S+known_hosts/,
  },
  {
    name: 'another host key than in known_hosts',
    isRare: true,
    login: ({ machine }) => ({ knownHosts: `[127.0.0.1]:${machine.port} ${machine.makeKey('former')}` }),
    refusal: /has changed|was expected/,
  },
  {
    name: 'a host certificate',
    isRare: true,
    login: (scene) => ({
      knownHosts: `@cert-authority * ${sign(scene, 'host', '-h', '-n', '127.0.0.1')}`,
      sshd: `HostCertificate ${scene.machine.path('host-cert.pub')}`,
      judge: ['-o', 'StrictHostKeyChecking=yes'],
    }),
  },
];

const SERVERS: Row[] = [
  { name: 'AllowTcpForwarding no', login: { sshd: 'AllowTcpForwarding no' } },
  { name: '`restrict` before the key', isRare: true, login: { keyOptions: 'restrict' }, also: tryRefusedTerminal },
  {
    name: 'post-quantum key exchange only',
    login: { sshd: 'KexAlgorithms mlkem768x25519-sha256,sntrup761x25519-sha512@openssh.com' },
  },
  {
    name: 'key exchange by NTRU Prime only',
    login: { sshd: 'KexAlgorithms sntrup761x25519-sha512@openssh.com' },
    builtInLacks: /add curve25519-sha256 to KexAlgorithms/,
  },
  {
    name: 'a command that is forced on the key',
    isRare: true,
    login: { keyOptions: 'command="echo Please log in as the user admin"' },
    refusal: /the login runs no commands: Please log in as the user admin.*\n {2}fix: .*`command=` in authorized_keys/,
  },
  {
    name: 'MaxSessions 2 with sudo, under two streams, calls and commands at once',
    login: { user: 'crowd', sudoers: NO_PASSWORD, sshd: 'MaxSessions 2\nClientAliveInterval 1' },
    also: async (ssh) => {
      const api = new EngineApi(ssh);
      const watching = new AbortController();
      const events = [1, 2].map(() => api.events({}, watching.signal).next());
      expect((await Promise.all(events)).map(({ value }) => value as unknown)).toEqual(
        Array(2).fill({ Action: 'start' }),
      );
      const commands = ['a', 'b', 'c', 'd'].map((word) => ssh.run('trying', `echo ${word}`));
      await Promise.all([api.info(), api.swarmLeave(false), sleep(1200)]);
      expect((await Promise.all(commands)).join('')).toBe('a\nb\nc\nd\n');
      watching.abort();
    },
  },
];

const USERS: Row[] = [
  {
    name: 'a shell that prints a greeting, with sudo and its password',
    login: {
      user: 'greeted',
      hasPassword: true,
      sudoers: WITH_PASSWORD,
      script: 'echo "echo Welcome; printf Hello" >~greeted/.bashrc',
      both: { sudoPassword: PASSWORD },
    },
    also: tryTerminal,
  },
  {
    name: 'sudo without its password',
    isRare: true,
    login: { user: 'forgetful', sudoers: WITH_PASSWORD },
    refusal: /a password is required.*\n {2}fix: set the sudoPassword of user forgetful/,
  },
  {
    name: 'sudo with requiretty',
    login: {
      user: 'seated',
      sudoers: NO_PASSWORD,
      script: "echo 'Defaults:seated requiretty' >>/etc/sudoers.d/seated",
    },
    refusal: /must have a tty.*\n {2}fix: .*`Defaults:seated !requiretty`/,
  },
];

export const ROWS = [...ROUTES, ...KEYS, ...HOST_KEYS, ...SERVERS, ...USERS];
