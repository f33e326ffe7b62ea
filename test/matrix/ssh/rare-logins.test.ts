/** The rest of the table of test/e2e/logins.test.ts: rarer logins, and those that need more packages. */
import { execFileSync } from 'node:child_process';
import * as path from 'node:path';
import { NO_PASSWORD, ROWS, WITH_PASSWORD } from '../../support/logins/rows';
import { describeLogins, type Login, PASSWORD, type Row, Scene } from '../../support/logins/table';
import { tryTerminal } from '../../support/logins/terminal';

const scene = new Scene();
beforeAll(() =>
  scene.start(execFileSync(path.join(__dirname, '../../support/logins/packages'), { encoding: 'utf8' }).trim()),
);
afterEach(() => scene.closeAll());
afterAll(() => scene.stop());

const withPassword = (sudoPassword: string): Login => ({
  hasPassword: true,
  sudoers: WITH_PASSWORD,
  both: { sudoPassword },
});

const STARTUP = { fish: '.config/fish/config.fish', tcsh: '.tcshrc', zsh: '.zshenv' };

const SHELLS = Object.entries(STARTUP).flatMap(([name, file]): Row[] => {
  const shell = `/usr/bin/${name}`;
  const greeting = `mkdir -p ~${name}/.config/fish; echo 'echo Welcome' >~${name}/${file}; chown -R ${name} ~${name}`;
  return [
    {
      name: `${name} with a greeting, sudo and its password`,
      login: { user: name, shell, script: greeting, ...withPassword(PASSWORD) },
      also: tryTerminal,
    },
    {
      name: `${name} as the shell of root`,
      login: { script: `usermod --shell ${shell} root`, sshd: 'AllowTcpForwarding no' },
      also: async (ssh) => {
        const own = await ssh.exec(`ps -o comm= -p ${name === 'fish' ? '$fish_pid' : '$$'}; exit 0`, {
          loginShell: true,
        });
        expect(own.stdout).toBe(`${name}\n`);
        await tryTerminal(ssh);
      },
    },
  ];
});

const TERMINALS: Row[] = [
  { name: 'a terminal through sudo', login: { user: 'free', sudoers: NO_PASSWORD }, also: tryTerminal },
  {
    name: 'a terminal through a sudo that does not ask for the given password',
    login: { user: 'unasked', ...withPassword(PASSWORD), sudoers: NO_PASSWORD },
    also: tryTerminal,
  },
  {
    name: 'a terminal through a sudo that asks every time and makes no terminal of its own',
    login: {
      user: 'asked',
      script: "echo 'Defaults:asked timestamp_timeout=0, !use_pty' >>/etc/sudoers.d/asked",
      ...withPassword(PASSWORD),
    },
    also: tryTerminal,
  },
];

const SUDO_RS = 'ln -sf /usr/bin/sudo-rs /usr/bin/sudo; chmod u+s /usr/bin/sudo-rs';

const REFUSALS_OF_SUDO_RS: Row[] = [
  { name: 'sudo-rs', login: { user: 'rs1', script: SUDO_RS, sudoers: NO_PASSWORD }, also: tryTerminal },
  {
    name: 'sudo-rs with its password',
    login: { user: 'rs2', script: SUDO_RS, ...withPassword(PASSWORD) },
    also: tryTerminal,
  },
  {
    name: 'sudo-rs without its password',
    login: { user: 'rs3', script: SUDO_RS, sudoers: WITH_PASSWORD },
    refusal: /fix: set the sudoPassword of user rs3/,
  },
  {
    name: 'sudo-rs with a wrong password',
    login: { user: 'rs4', script: SUDO_RS, ...withPassword('a guess') },
    refusal: /fix: correct the sudoPassword of user rs4/,
  },
  {
    name: 'sudo-rs for other commands only',
    login: { user: 'rs5', script: SUDO_RS, sudoers: 'ALL=(ALL) NOPASSWD: /usr/bin/true' },
    refusal: /fix: allow user rs5 to run all commands/,
  },
];

describe('logins at a real sshd', () => {
  describeLogins(scene, [...ROWS.filter(({ isRare }) => isRare), ...SHELLS, ...TERMINALS, ...REFUSALS_OF_SUDO_RS]);
});
