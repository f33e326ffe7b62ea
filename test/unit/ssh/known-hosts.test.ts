import { createHmac } from 'node:crypto';
import { KnownHosts } from '../../../core/ssh/keys/known-hosts';

const findHostKeys = (text: string, host: string, port: number): string[] => new KnownHosts(text).keysOf(host, port);

function hashed(name: string): string {
  const salt = Buffer.from('twenty bytes of salt');
  return `|1|${salt.toString('base64')}|${createHmac('sha1', salt).update(name).digest('base64')}`;
}

describe('a host key in known_hosts', () => {
  it.each([
    ['by address', '10.0.0.1 ssh-ed25519 AAAA root@board', '10.0.0.1', 22],
    ['by any name of a list', 'board,10.0.0.1 ssh-ed25519 AAAA', '10.0.0.1', 22],
    ['whatever the case of the name', 'Board.LAN ssh-ed25519 AAAA', 'board.lan', 22],
    ['by a pattern', '10.0.0.* ssh-ed25519 AAAA', '10.0.0.17', 22],
    ['at another port', '[10.0.0.1]:2222 ssh-ed25519 AAAA', '10.0.0.1', 2222],
    ['under a hashed name', `${hashed('10.0.0.1')} ssh-ed25519 AAAA`, '10.0.0.1', 22],
    ['among other lines', '# comment\n\n10.0.0.2 ssh-ed25519 BBBB\n10.0.0.1 ssh-ed25519 AAAA', '10.0.0.1', 22],
  ])('is found %s', (_, file, host, port) => {
    expect(findHostKeys(file, host, port)).toEqual(['ssh-ed25519 AAAA']);
  });

  it.each([
    ['another machine', '10.0.0.2 ssh-ed25519 AAAA', '10.0.0.1', 22],
    ['another port', '10.0.0.1 ssh-ed25519 AAAA', '10.0.0.1', 2222],
    ['a name that only looks alike', '10.0.0.1 ssh-ed25519 AAAA', '10x0x0x1', 22],
    ['an excluded name', '*.lan,!board.lan ssh-ed25519 AAAA', 'board.lan', 22],
    ['a revoked key', '@revoked 10.0.0.1 ssh-ed25519 AAAA', '10.0.0.1', 22],
    ['a certificate authority', '@cert-authority 10.0.0.1 ssh-ed25519 AAAA', '10.0.0.1', 22],
    ['a hashed name of another machine', `${hashed('10.0.0.2')} ssh-ed25519 AAAA`, '10.0.0.1', 22],
    ['an empty file', '', '10.0.0.1', 22],
  ])('is not taken from %s', (_, file, host, port) => {
    expect(findHostKeys(file, host, port)).toEqual([]);
  });

  it('is, of several, an RSA one last, which the command plugin has no modern way to check', () => {
    const file = '10.0.0.1 ssh-ed25519 E\n10.0.0.1 ssh-rsa R\n10.0.0.1 ecdsa-sha2-nistp256 P';
    expect(findHostKeys(file, '10.0.0.1', 22)).toEqual(['ecdsa-sha2-nistp256 P', 'ssh-ed25519 E', 'ssh-rsa R']);
  });

  it('is found for each of many machines without scanning all lines for each', () => {
    const addresses = Array.from({ length: 20_000 }, (_, index) => `10.1.${index >> 8}.${index & 255}`);
    const file = new KnownHosts(addresses.map((address) => `${address} ssh-ed25519 ${address}\n`).join(''));
    const before = process.cpuUsage().user;
    expect(addresses.every((address) => file.keysOf(address, 22)[0] === `ssh-ed25519 ${address}`)).toBe(true);
    // All lines for each, which would be 400 million, take minutes.
    expect(process.cpuUsage().user - before).toBeLessThan(5_000_000);
  });

  it('is found under a hashed name as often as it is asked for', () => {
    const file = new KnownHosts(`${hashed('10.0.0.1')} ssh-ed25519 AAAA`);
    expect([1, 2].map(() => file.keysOf('10.0.0.1', 22))).toEqual([['ssh-ed25519 AAAA'], ['ssh-ed25519 AAAA']]);
  });
});
