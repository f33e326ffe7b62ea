/**
 * Machines that nobody knows more of than where SSH answers: their host keys are recorded, their addresses chosen, sudo
 * is told its password, and one is reached through the other.
 */
import { Environment, succeed } from '../../support/environment';
import { LabMachines } from '../../support/existing';
import { labKeyFile } from '../../support/lab';

const PASSWORD = 'open  "sesame" $now';
/** Finds the password in the arguments or environments of processes, for some seconds; it doesn't find itself. */
const FIND_PASSWORD =
  "for i in 1 2 3; do grep -laE '[o]pen  .sesame' /proc/[0-9]*/cmdline /proc/[0-9]*/environ 2>/dev/null; sleep 1; done; true";
const FINGERPRINT = 'ssh-keygen -l -f /etc/ssh/ssh_host_ed25519_key.pub | cut -d" " -f2';
/** Who may log in by root's key. The password's hash is a cheap one: these machines take a second over a good one. */
const ADD_USER = `
  apt-get install -qq --no-install-recommends -y sudo >/dev/null 2>&1
  useradd --create-home --shell /bin/bash --groups sudo alice
  chpasswd --crypt-method SHA256 --sha-rounds 1000 <<'END'
alice:${PASSWORD}
END
  cp -r /root/.ssh /home/alice && chown -R alice /home/alice/.ssh`;

describe('existing machines', () => {
  const machines = new LabMachines('existing', '10.79.0', '22');
  let environment: Environment;

  const config = (): object => ({
    machines: { kind: 'existing' },
    ssh: { user: 'alice', privateKeyFile: labKeyFile, knownHostsFile: '/dev/null', sudo: true },
    nodes: [
      { name: 'node1', role: 'manager', host: machines.get(1).forward },
      {
        ...{ name: 'node2', role: 'worker', host: machines.get(2).address, port: 2222, user: 'root' },
        jumpHost: { host: machines.get(1).forward },
      },
    ],
  });
  const configure = async (password: string): Promise<void> => {
    environment.configure(config());
    await environment.encrypt('ssh.sudoPassword', password);
  };
  /** Looks for the password on the machines until the work is done. */
  const watchProcesses = async (work: Promise<unknown>): Promise<string[]> => {
    let done = false;
    const watches = [1, 2].map(async (number) => {
      const found: string[] = [];
      while (!done) found.push(...(await machines.run(number, FIND_PASSWORD)));
      return found;
    });
    await work.finally(() => {
      done = true;
    });
    return (await Promise.all(watches)).flat();
  };

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2);
    await machines.run(1, ADD_USER);
    await machines.run(
      2,
      `printf 'Port 22\\nPort 2222\\n' >/etc/ssh/sshd_config.d/ports.conf && systemctl restart ssh`,
    );
    environment = await Environment.create('e2e-existing', config());
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
  });

  it('have their host keys recorded, and refuse a wrong password of sudo at once, before anything is changed', async () => {
    await configure('a guess');
    const outcome = await environment.up();
    expect(outcome.succeeded).toBe(false);
    const [fingerprint = 'none'] = await machines.run(2, FINGERPRINT);
    expect(outcome.text).toContain(`node2: recorded its host key on first contact: ssh-ed25519 ${fingerprint}`);
    expect(outcome.text).toMatch(/node1 +error: becoming root by sudo .*correct the sudoPassword of user/);
    expect(outcome.text).toMatch(/incorrect password attempt/);
    expect(outcome.text).not.toMatch(/Cannot read|undefined/);
    expect(outcome.text).not.toContain('a guess');
    expect(await machines.run(1, 'journalctl -q -t sudo | grep -c "incorrect password"')).toEqual(['1']);
    expect(outcome.text).not.toContain('swarm:index:Host ');
  });

  it('become a swarm at their detected addresses, and the password is shown nowhere', async () => {
    await configure(PASSWORD);
    const up = environment.up();
    expect(await watchProcesses(up)).toEqual([]);
    const outcome = succeed(await up);
    const { nodes } = await environment.outputs<{ nodes: object[] }>();
    expect(nodes).toMatchObject([{ address: '10.79.0.11' }, { address: '10.79.0.12' }]);
    for (const number of [1, 2]) {
      const facts = await machines.run(number, "docker info --format '{{.Swarm.NodeAddr}} {{.Swarm.LocalNodeState}}'");
      expect(facts).toEqual([`10.79.0.1${number} active`]);
    }
    for (const text of [outcome.text, environment.stateFiles()]) expect(text).not.toContain('sesame');
  });

  it('change nothing when run again', async () => {
    expect(succeed(await environment.up()).operations).toEqual([]);
  });

  it('leave the swarm when the environment is deleted, and otherwise stay as they are', async () => {
    succeed(await environment.destroy());
    for (const number of [1, 2]) {
      expect(await machines.run(number, "docker info --format '{{.Swarm.LocalNodeState}}'; hostname")).toEqual([
        'inactive',
        `node${number}`,
      ]);
    }
  });
});
