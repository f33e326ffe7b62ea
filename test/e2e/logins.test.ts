/** Where `ssh` gets in, so does the client `openssh`. More rows: test/matrix/ssh/rare-logins.test.ts. */
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { execFile, spawn } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import * as path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { FilesForRun } from '../../components/images/files-for-run';
import { sshFiles, sshOptions } from '../../components/images/ssh-options';
import { EngineApi } from '../../core/docker/engine-api';
import { ConnectionPool } from '../../core/ssh/pool';
import { checkEngineAccess } from '../../provider/resources/preflight/examine';
import { parseMachineState } from '../../provider/resources/preflight/machine-state';
import { ROWS } from '../support/logins/rows';
import { ALIAS, describeLogins, Scene } from '../support/logins/table';
import { projectRoot } from '../support/plugin';
import { until } from '../unit/ssh/server';

const scene = new Scene();
const { machine } = scene;
beforeAll(() => scene.start());
afterEach(() => scene.closeAll());
afterAll(() => scene.stop());

describe('logins at a real sshd', () => {
  describeLogins(
    scene,
    ROWS.filter(({ isRare }) => !isRare),
  );
});

describe('the client openssh', () => {
  const pinned = (): { hostKey: string } => ({ hostKey: machine.read('host-ecdsa.pub').trim() });

  it('logs in once for any number of commands and calls, and tells exit codes from signals', async () => {
    scene.arrange({ node: pinned() });
    const before = machine.connections;
    const ssh = await scene.connect('openssh');
    const codes = Array.from({ length: 12 }, (_, index) => 244 + index);
    const results = await Promise.all(codes.map((code) => ssh.exec(`echo out; echo err >&2; exit ${code}`)));
    expect(results).toEqual(codes.map((code) => ({ code, stdout: 'out\n', stderr: 'err\n' })));
    expect(await ssh.exec('kill -KILL $$')).toMatchObject({ code: 137, signal: 'SIGKILL' });
    await Promise.all([1, 2, 3].map(() => new EngineApi(ssh).info()));
    expect(machine.connections - before).toBe(1);
  });

  it('carries 8 MB in both directions at once, unchanged', async () => {
    scene.arrange({ node: pinned() });
    const sent = randomBytes(8_000_000);
    const stream = await (await scene.connect('openssh')).converse('copying', 'cat');
    const digest = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');
    expect(digest(await buffer(stream.end(sent)))).toBe(digest(sent));
  });

  it('refuses another key than the pinned one with both fingerprints, even if ssh_config trusts anybody', async () => {
    const config = 'StrictHostKeyChecking no\nNoHostAuthenticationForLocalhost yes';
    const knownHosts = `* ${machine.read('host.pub')}`;
    scene.arrange({ config, knownHosts, node: { hostKey: machine.makeKey('former') } });
    await expect(scene.connect('openssh')).rejects.toThrow(
      /its host key is ssh-ed25519 SHA256:\S+, but .* was expected/,
    );
  });

  it('tells a command that was cut off from one that never began, and logs in again', async () => {
    scene.arrange({ node: pinned() });
    const pool = new ConnectionPool();
    const connection = await scene.connection('openssh', pool);
    const ssh = await pool.get('alpha', connection);
    await expect(ssh.exec('kill -KILL $PPID')).rejects.toMatchObject({ code: 'dropped' });
    await expect(ssh.exec('true')).rejects.toMatchObject({ code: 'unreachable' });
    expect(await (await pool.get('alpha', connection)).run('greeting', 'echo hello')).toBe('hello\n');
    await pool.close();
  });

  it('keeps a given key on disk only during the login, and leaves nothing when its process is killed', async () => {
    scene.arrange({ config: 'IdentityFile none' });
    const connection = { client: 'openssh', host: ALIAS, privateKey: machine.read('key'), ...pinned() };
    const bundle = machine.path('pool.js');
    const loaders = ['--bundle', '--platform=node', '--loader:.sh=text', '--packages=external', `--outfile=${bundle}`];
    await promisify(execFile)('node_modules/.bin/esbuild', ['core/ssh/pool.ts', ...loaders], { cwd: projectRoot });
    const program = `new (require('${bundle}').ConnectionPool)().get('alpha', JSON.parse(process.env.TO)).then(({ link }) => console.log(link.controlPath))`;
    const env = { ...process.env, TO: JSON.stringify(connection), NODE_PATH: path.join(projectRoot, 'node_modules') };
    const child = spawn(process.execPath, ['-e', program], { env, stdio: ['ignore', 'pipe', 'inherit'] });
    const folder = path.dirname(String(await once(child.stdout, 'data')).trim());
    expect(readdirSync(folder).sort()).toEqual(['control', 'known_hosts']);
    child.kill('SIGKILL');
    await until(() => !existsSync(folder) && machine.openConnections === 0);
  });

  it('gives image builds options with which docker reaches an alias, and only the pinned host key', async () => {
    scene.arrange({ config: 'HostName 127.0.0.9\nPort 2222\nProxyJump gate\nRemoteCommand tmux' });
    const files = new FilesForRun();
    const dial = async (hostKey: string): Promise<string> => {
      files.write(sshFiles({ host: ALIAS, hostKey }, machine.folder));
      const options = sshOptions({ client: 'openssh', hasKey: false }, machine.folder);
      const running = promisify(execFile)('ssh', [...options, '--', ALIAS, 'docker system dial-stdio'], {
        env: process.env,
      });
      running.child.stdin?.write('GET /info HTTP/1.0\r\n\r\n');
      return (await running.finally(files.remove)).stdout;
    };
    expect(await dial(pinned().hostKey)).toContain('{"Name":"alpha"}');
    await expect(dial(machine.makeKey('former'))).rejects.toThrow('Host key verification failed');
  });
});

describe('preflight at a running engine', () => {
  it('names the docker client that a server without forwarding lacks', async () => {
    const script = 'mv /usr/bin/docker /usr/bin/docker.away; cp /bin/sleep /dockerd; /dockerd 600 >/dev/null 2>&1 &';
    scene.arrange({ sshd: 'DisableForwarding yes', script });
    const state = parseMachineState('programs=dockerd\nuser=0', { sentAt: 0, answeredAt: 0 });
    const check = checkEngineAccess(await scene.connect('built-in'), state, new AbortController().signal);
    await expect(check.finally(() => machine.run('mv /usr/bin/docker.away /usr/bin/docker'))).rejects.toThrow(
      /docker: not found\)\n {2}fix: if Docker runs there, install its command line/,
    );
  });
});
