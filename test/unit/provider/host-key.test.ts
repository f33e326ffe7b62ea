/** `swarm:index:HostKey` against real SSH servers. */
import { fingerprint, parseHostKey } from '../../../core/ssh/keys/host-key';
import { UNKNOWN } from '../../../core/state/values';
import { Access } from '../../../operations/access/access';
import { type Existing } from '../../../provider/protocol/resource';
import {
  HostKeyResource,
  type HostKeyInputs,
  type HostKeyOutputs,
} from '../../../provider/resources/host-key/resource';
import { operation } from '../../support/provider/operation';
import { generateKey, SshServer, type KeyPair } from '../ssh/server';

const TOKEN = 'swarm:index:HostKey';

const plain = ({ public: key }: KeyPair): string => key.split(' ').slice(0, 2).join(' ').trim();
const fingerprintOf = (key: KeyPair): string => fingerprint(parseHostKey(key.public)?.blob ?? Buffer.alloc(0));

describe('the host key of a machine', () => {
  const [first, second] = [generateKey(), generateKey()];
  let server: SshServer;
  let access: Access;
  let hostKeys: HostKeyResource;

  const inputs = (known?: string[]): HostKeyInputs => ({
    name: 'node1',
    connection: { host: '127.0.0.1', port: server.connection.port },
    ...(known ? { known } : {}),
  });
  const recorded = async (context = operation(TOKEN)): Promise<Existing<HostKeyInputs, HostKeyOutputs>> => ({
    inputs: inputs(),
    ...(await hostKeys.create(inputs(), context)),
  });
  /** The machine is there again with another key. */
  const reinstall = async (): Promise<void> => {
    const { port } = server.connection;
    await server.stop();
    server = await new SshServer({ port, hostKeys: [second] }).start();
  };

  beforeEach(async () => {
    server = await new SshServer({ hostKeys: [first] }).start();
    access = new Access();
    hostKeys = new HostKeyResource(access);
  });
  afterEach(async () => {
    await access.close();
    await server.stop();
  });

  it('is recorded on first contact, and its fingerprint shown', async () => {
    const context = operation(TOKEN);
    const { id, outputs } = await recorded(context);
    expect(id).toBe('node1');
    expect(outputs).toEqual({ name: 'node1', hostKey: plain(first), fingerprint: fingerprintOf(first) });
    expect(context.lines).toEqual([
      expect.stringContaining(`info: node1: recorded its host key on first contact: ${fingerprintOf(first)}`),
    ]);
  });

  it('is taken from the known keys, without contact', async () => {
    const context = operation(TOKEN);
    const { outputs } = await hostKeys.create(inputs([plain(second), plain(first)]), context);
    expect(outputs.hostKey).toBe(plain(second));
    expect([server.connections, context.lines]).toEqual([0, []]);
  });

  it('is unknown in the first preview, unless a known key is given', () => {
    expect(hostKeys.preview(inputs())).toEqual({ name: 'node1', hostKey: UNKNOWN, fingerprint: UNKNOWN });
    expect(hostKeys.preview(inputs([plain(first)]))).toMatchObject({ hostKey: plain(first) });
  });

  it('doesn’t change with the machine’s address, nor while it is among the known keys', async () => {
    const old = await recorded();
    const moved = { ...inputs(), connection: { host: 'elsewhere.lan', port: 2222 } };
    expect(hostKeys.diff(old, moved).changes).toEqual({});
    expect(hostKeys.diff(old, inputs([plain(second), plain(first)])).changes).toEqual({});
  });

  it('changes when only another key is given as known', async () => {
    const old = await recorded();
    const news = inputs([plain(second)]);
    expect(hostKeys.diff(old, news).changes).toEqual({ hostKey: { kind: 'update', input: false } });
    expect(await hostKeys.update(old, news, operation(TOKEN))).toMatchObject({ hostKey: plain(second) });
  });

  it('of the type ssh-rsa is replaced by a better one that is known as well', () => {
    const rsa = 'ssh-rsa AAAAB3NzaC1yc2EAAAADAQAB';
    const old = { id: 'node1', inputs: inputs([rsa]), outputs: { name: 'node1', hostKey: rsa, fingerprint: 'some' } };
    expect(hostKeys.diff(old, inputs([rsa])).changes).toEqual({});
    expect(hostKeys.diff(old, inputs([plain(first), rsa])).changes).toEqual({
      hostKey: { kind: 'update', input: false },
    });
  });

  it('is kept when a refresh finds another one, which is reported with both fingerprints and the fix', async () => {
    const old = await recorded();
    await reinstall();
    const context = operation(TOKEN);
    expect((await hostKeys.read(old, context)).outputs).toEqual(old.outputs);
    const [line, ...others] = context.lines;
    expect(line).toContain(
      `its host key ${fingerprintOf(second)} differs from the recorded one, ${fingerprintOf(first)}; no connection is made`,
    );
    expect(line).toContain(`fix: if the machine was reinstalled, `);
    expect(line).toContain(`pulumi up --replace '${context.urn}'`);
    expect(others).toEqual([]);
  });

  it('is recorded again when its resource is replaced', async () => {
    await recorded();
    await reinstall();
    expect((await recorded()).outputs.hostKey).toBe(plain(second));
  });

  it('is unchanged by a refresh that finds the same key, or no answer', async () => {
    const old = await recorded();
    const context = operation(TOKEN);
    expect(await hostKeys.read(old, context)).toEqual(old);
    await server.stop();
    expect(await hostKeys.read(old, context)).toEqual(old);
    expect(context.lines).toEqual([]);
  });

  it('is "none" for an unreachable machine, which allows no connection, until the next run records it', async () => {
    const silent = { ...inputs(), connection: { ...inputs().connection, dialErrorLimit: 1 } };
    const { port } = server.connection;
    await server.stop();
    const old = { inputs: silent, ...(await hostKeys.create(silent, operation(TOKEN))) };
    expect(old.outputs).toEqual({ name: 'node1', hostKey: 'none', fingerprint: 'none' });
    server = await new SshServer({ port, hostKeys: [second] }).start();
    const connection = { ...server.connection, hostKey: old.outputs.hostKey };
    await expect(access.ssh({ name: 'node1', connection }, operation(TOKEN))).rejects.toThrow(/is not a public key/);
    expect(await hostKeys.read(old, operation(TOKEN))).toEqual(old);
    expect(hostKeys.diff(old, inputs()).changes).toEqual({ hostKey: { kind: 'update', input: false } });
    expect(await hostKeys.update(old, inputs(), operation(TOKEN))).toMatchObject({ hostKey: plain(second) });
  });

  it('is read behind a jump host only after the jump host’s own key is verified', () => {
    const { host, port, privateKey } = server.connection;
    const proxy = { host, port, privateKey };
    const { failures } = hostKeys.check({ ...inputs(), connection: { ...inputs().connection, proxy } });
    expect(failures.map(({ property }) => property)).toEqual(['connection.proxy.hostKey']);
    expect(hostKeys.check(inputs(['ssh-ed25519 nonsense'])).failures).toMatchObject([{ property: 'known' }]);
    expect(hostKeys.check(inputs([plain(first)])).failures).toEqual([]);
  });
});
