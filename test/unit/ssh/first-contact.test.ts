import { createServer, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import { type Connection } from '../../../core/ssh/connection';
import { formatHostKey, parseHostKey } from '../../../core/ssh/keys/host-key';
import { ConnectionPool } from '../../../core/ssh/pool';
import { generateKey, SshServer } from './server';

describe('reading the host key at the first contact', () => {
  let server: SshServer;
  let pool: ConnectionPool;
  const place = (): Connection => ({ host: '127.0.0.1', port: server.connection.port, dialErrorLimit: 2 });
  const plain = (key: string): string => key.split(' ').slice(0, 2).join(' ').trim();

  beforeEach(() => {
    pool = new ConnectionPool();
  });
  afterEach(async () => {
    await pool.close();
    await server.stop();
  });

  it('returns the key that the machine shows, without a login', async () => {
    server = await new SshServer().start();
    const key = formatHostKey(await pool.hostKeyOf('node1', place()));
    expect(key).toBe(plain(server.hostKeys[0]?.public ?? ''));
    expect(server.logins).toBe(0);
  });

  it('returns, of several, the one that the command plugin will be shown', async () => {
    const [ed25519, ecdsa] = [generateKey('ed25519'), generateKey('ecdsa')];
    server = await new SshServer({ hostKeys: [ed25519, ecdsa] }).start();
    expect(formatHostKey(await pool.hostKeyOf('node1', place()))).toBe(plain(ecdsa.public));
  });

  it('returns the requested type if the machine has it', async () => {
    const [ed25519, ecdsa] = [generateKey('ed25519'), generateKey('ecdsa')];
    server = await new SshServer({ hostKeys: [ed25519, ecdsa] }).start();
    const known = parseHostKey(ed25519.public);
    expect(formatHostKey(await pool.hostKeyOf('node1', place(), {}, known))).toBe(plain(ed25519.public));
  });

  it('works through a jump host', async () => {
    const jumpHost = await new SshServer().start();
    server = await new SshServer().start();
    const key = await pool.hostKeyOf('node1', { ...place(), proxy: jumpHost.connection });
    expect(formatHostKey(key)).toBe(plain(server.hostKeys[0]?.public ?? ''));
    expect(jumpHost.forwards).toEqual([`127.0.0.1:${place().port ?? 0}`]);
    await jumpHost.stop();
  });

  it('leaves no connection behind', async () => {
    server = await new SshServer().start();
    await pool.hostKeyOf('node1', place());
    const deadline = Date.now() + 5000;
    while (server.openConnections > 0 && Date.now() < deadline) await new Promise((resolve) => setTimeout(resolve, 10));
    expect(server.openConnections).toBe(0);
  });

  it('fails with the usual error for a machine that does not answer', async () => {
    server = await new SshServer().start();
    const silent = place();
    await server.stop();
    await expect(pool.hostKeyOf('node1', silent)).rejects.toThrow(
      /^node1: connecting over SSH failed: 127\.0\.0\.1:\d+ refuses connections \(2 tries\)\n {2}fix: start sshd/,
    );
  });

  it('fails for a port that is no SSH server', async () => {
    server = await new SshServer().start();
    const listener = createServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')).listen(0, '127.0.0.1');
    await once(listener, 'listening');
    const { port } = listener.address() as AddressInfo;
    await expect(pool.hostKeyOf('node1', { ...place(), port })).rejects.toThrow(/^node1: connecting over SSH failed: /);
    listener.close();
  });
});
