import * as fc from 'fast-check';
import { formatHostKey } from '../../../core/ssh/keys/host-key';
import { withConnectionLines } from '../../../core/state/connection-encoding';
import { UNKNOWN, type PropertyMap } from '../../../core/state/values';

const word = fc.oneof(fc.constantFrom('n1', '10.0.0.1', 'fe80::1', 'a b', '', 'a@b'), fc.string());
const hostKey = fc.oneof(
  fc.uint8Array({ minLength: 32, maxLength: 32 }).map((bytes) => {
    const type = Buffer.from('ssh-ed25519');
    return formatHostKey(Buffer.concat([Buffer.from([0, 0, 0, type.length]), type, Buffer.from([0, 0, 0, 32]), bytes]));
  }),
  word,
);
const connection = fc.oneof(
  fc.record(
    { host: word, hostKey, port: fc.nat(), user: word, privateKey: word, sudo: fc.boolean() },
    { requiredKeys: ['host', 'hostKey'] },
  ),
  fc.constant(UNKNOWN),
);
const manager = fc.oneof(fc.record({ name: word, address: word, connection }), fc.constant(UNKNOWN));

const encoding = withConnectionLines({ encode: (properties) => properties, decode: (properties) => properties });

describe('connections in the state', () => {
  const KEY = 'Ilo4rWHQuQwUbSFNf6CY8sc0htb1yhQU9w4t5AJQ6Xq';
  const reached = { host: '192.0.2.1', hostKey: `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${KEY}`, port: 22, user: 'root' };
  const one = { name: 'n1', address: '10.0.0.1', connection: reached };
  const line = `192.0.2.1:22 ${KEY}`;

  it('are encoded as one line each, for the machine, other machines and managers', () => {
    const machines = [{ name: 'n1', connection: { ...reached, user: 'ubuntu', sudo: true } }];
    expect(encoding.encode({ connection: reached, managers: [one], machines }, new Set())).toEqual({
      connection: line,
      managers: [`n1 10.0.0.1 ${line}`],
      machines: [{ name: 'n1', connection: `ubuntu@${line} sudo` }],
    });
  });

  it('stay objects where a line would lose a setting or show a secret', () => {
    const own = { ...reached, privateKey: 'key' };
    expect(encoding.encode({ connection: own }, new Set())).toEqual({ connection: own });
    const secrets = new Set(['connection.host', 'managers[0].connection.hostKey']);
    expect(encoding.encode({ connection: reached, managers: [one, one] }, secrets)).toEqual({
      connection: reached,
      managers: [one, `n1 10.0.0.1 ${line}`],
    });
  });

  it('of earlier versions have the whole host key', () => {
    const stored = { managers: [`n1 10.0.0.1 root@192.0.2.1:22 AAAAC3NzaC1lZDI1NTE5AAAAI${KEY}`] };
    expect(encoding.decode(stored)).toEqual({ managers: [one] });
  });

  it('are decoded to what was encoded, for any connection', async () => {
    const properties = fc.record({ connection, managers: fc.array(manager), machines: fc.array(manager) });
    await fc.assert(
      fc.property(properties, (given) => {
        const inputs = { name: 'n9', ...given } as PropertyMap;
        expect(encoding.decode(encoding.encode(inputs, new Set()))).toEqual(inputs);
      }),
    );
  });
});
