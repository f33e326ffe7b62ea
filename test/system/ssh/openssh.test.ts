/** This computer's ssh as the client. Logins at a real sshd: test/e2e/logins.test.ts. */
import * as fc from 'fast-check';
import { type Connection } from '../../../core/ssh/connection';
import { acceptedKey, failureIn } from '../../../core/ssh/openssh/messages';
import { parseSettings } from '../../../core/ssh/openssh/settings';
import { ConnectionPool } from '../../../core/ssh/pool';
import { Access } from '../../../operations/access/access';
import { ScriptResource } from '../../../provider/resources/script/resource';
import { operation } from '../../support/provider/operation';
import { withSshConfig } from '../../support/hosts/ssh-config';
import { SshServer } from '../../unit/ssh/server';

describe('the client openssh', () => {
  const config = withSshConfig();
  let server: SshServer;
  let pool: ConnectionPool;
  const connection = (): Connection => ({ ...server.connection, client: 'openssh' });

  beforeEach(async () => {
    config.write('');
    server = await new SshServer().start();
    pool = new ConnectionPool();
  });
  afterEach(async () => {
    await pool.close();
    await server.stop();
  });

  it('tries again while the port refuses, and quotes ssh', async () => {
    const refusing = { ...connection(), dialErrorLimit: 2 };
    await server.stop();
    const attempt = pool.get('node1', refusing);
    await expect(attempt).rejects.toMatchObject({ code: 'unreachable' });
    await expect(attempt).rejects.toThrow(/port \d+: Connection refused \(2 tries\)\n {2}fix: check that the machine/);
  });

  it('shows what a ProxyCommand says while it waits, and gives up in time', async () => {
    config.write(`ProxyCommand sh -c 'echo Log in at the portal >&2; sleep 60'`);
    const said: string[] = [];
    const waiting = { ...connection(), dialErrorLimit: 1, perDialTimeout: 5 };
    const abort = new AbortController();
    const onRetry = (line: string): void => {
      said.push(line);
      abort.abort(new Error('cancelled'));
    };
    await expect(pool.get('node1', waiting, { onRetry, signal: abort.signal })).rejects.toThrow('cancelled');
    expect(said).toEqual(['node1: Log in at the portal']);
    await expect(pool.get('node1', { ...waiting, perDialTimeout: 0.3 })).rejects.toThrow(
      "doesn't answer (1 try of 0.3 s)",
    );
  });

  it('names the line of a configuration that ssh refuses', async () => {
    config.write('Nonsense yes');
    await expect(pool.get('node1', connection())).rejects.toThrow(/config: line 1: Bad configuration option: nonsense/);
  });

  it('says so where there is no ssh', async () => {
    process.env.PATH = '/nowhere';
    const attempt = pool.get('node1', connection()).finally(() => Object.assign(process.env, config.variables));
    await expect(attempt).rejects.toThrow('this computer has no program ssh\n  fix: install OpenSSH, or remove');
  });

  it('takes a host that looks like an option for a host', async () => {
    const attempt = pool.get('node1', { ...connection(), host: '-oProxyCommand=echo ran >&2', dialErrorLimit: 1 });
    await expect(attempt).rejects.toThrow(/hostname contains invalid characters|Could not resolve hostname -o/);
  });

  it('gives the password of a machine to that machine, and not to the jump host of a ProxyJump', async () => {
    const gate = await new SshServer({ password: 'pa55' }).start();
    const { port, hostKey = '' } = gate.connection;
    config.write(
      `Host gate\nHostName 127.0.0.1\nPort ${port}\nHost behind\nHostName 127.0.0.1\nProxyJump gate`,
      `* ${hostKey}`,
    );
    const typed = { client: 'openssh', password: 'pa55', port, hostKey, dialErrorLimit: 1 } as const;
    await expect(pool.get('node1', { ...typed, host: 'behind' })).rejects.toThrow('Permission denied (password)');
    expect(gate.forwards).toEqual([]);
    expect(await (await pool.get('gate', { ...typed, host: 'gate' })).run('greeting', 'echo hello')).toBe('hello\n');
    await gate.stop();
  });

  it('runs the script of a program, again only for another script or machine', async () => {
    const access = new Access();
    const resource = new ScriptResource(access);
    const inputs = { name: 'node1', connection: connection(), script: 'echo $((6 * 7))' };
    const made = await resource.create(inputs, operation(resource.token)).finally(() => access.close());
    expect(made.outputs.stdout).toBe('42\n');
    const changes = (more: object): string[] =>
      Object.keys(resource.diff({ ...made, inputs }, { ...inputs, ...more }).changes);
    expect(changes({ connection: { ...inputs.connection, user: 'other' } })).toEqual([]);
    expect(changes({ script: 'true' })).toEqual(['script']);
    expect(changes({ connection: { ...inputs.connection, hostKey: 'other' } })).toEqual(['connection.hostKey']);
  });
});

describe('what ssh prints', () => {
  it('names known_hosts files with spaces, and the alias of the host key without a port', () => {
    const output =
      'hostname 10.0.0.1\nport 2222\nhostkeyalias web\nuserknownhostsfile /Users/A B/.ssh/known_hosts ~/more\n';
    expect(parseSettings(output)).toMatchObject({
      knownAs: { host: 'web', port: 22 },
      userKnownHostsFiles: ['/Users/A B/.ssh/known_hosts', '~/more'],
    });
  });

  it('results in settings, and in a short cause with a fix, whatever it is', async () => {
    const word = fc.oneof(
      fc.string(),
      fc.constantFrom('\n', ' ', 'port', 'debug1: Server host key: ', 'Permission denied ('),
    );
    await fc.assert(
      fc.property(fc.array(word, { maxLength: 200 }), (words) => {
        const text = words.join('');
        expect(parseSettings(text).knownAs.port).not.toBeNaN();
        expect(acceptedKey(text).hash).toMatch(/^(SHA256:|$)/);
        const { message, fix } = failureIn(text, { host: 'alpha' });
        expect(message).toMatch(/^[^\n]{1,500}$/);
        expect(fix).toContain('ssh alpha');
      }),
      { seed: 30 },
    );
  });
});
