import { createPrivateKey, X509Certificate } from 'node:crypto';
import { utils } from 'ssh2';
import { Agreements } from '../../../core/agreements';
import { createRoot } from '../../../core/https/root-certificate';
import { KeyPairResource, type KeyPairOutputs } from '../../../provider/resources/key-pair/resource';
import { Run } from '../../../provider/run/run';

const keyPairs = new KeyPairResource(new Run());
const make = async (): Promise<{ id: string; outputs: KeyPairOutputs }> =>
  keyPairs.create({ comment: 'root@node1' }, { urn: '', agreements: new Agreements('') });

describe('a key pair', () => {
  it('is always accepted by SSH', async () => {
    const pairs = await Promise.all(Array.from({ length: 300 }, make));
    for (const { outputs } of pairs) {
      const [own, shown] = [utils.parseKey(outputs.privateKey), utils.parseKey(outputs.publicKey)];
      if (own instanceof Error || shown instanceof Error) throw new Error('ssh2 made a key that it does not take');
      expect(own.getPublicSSH()).toEqual(shown.getPublicSSH());
      expect(shown.verify('data', own.sign('data'))).toBe(true);
    }
    expect(new Set(pairs.map(({ id }) => id)).size).toBe(300);
  });

  it('has its comment in the public key, and the public key as its id', async () => {
    const { id, outputs } = await make();
    expect(outputs.publicKey).toBe(`${id} root@node1`);
    expect(id).toMatch(/^ssh-ed25519 AAAA/);
  });

  it('stays as it is until another one is asked for', async () => {
    const made = { inputs: { comment: 'root@node1' }, ...(await make()) };
    expect(keyPairs.diff(made, made.inputs).changes).toEqual({});
    expect(keyPairs.diff(made, { comment: 'root@node2' }).changes).toEqual({
      comment: { kind: 'update', replace: true },
    });
    expect(await keyPairs.read(made)).toMatchObject({ outputs: made.outputs });
  });

  it('has a secret private key, and cannot be imported by its id', async () => {
    expect(keyPairs.secretOutputs()).toEqual(new Set(['privateKey']));
    await expect(keyPairs.read({ id: 'ssh-ed25519 AAAA', inputs: {}, outputs: {} })).rejects.toThrow(/in the state/);
  });

  it('is refused with a comment of several lines', () => {
    expect(keyPairs.check({ comment: 'a\nb' }).failures).toEqual([
      { property: 'comment', reason: 'must be a single line' },
    ]);
    expect(keyPairs.check({ comment: 'root@node1' }).failures).toEqual([]);
  });
});

describe('the key pair of an authority', () => {
  it.each([2026, 2040])('has a root certificate that signs itself for 20 years from %d', async (year) => {
    const { certificate, privateKey } = await createRoot('ä'.repeat(100), new Date(Date.UTC(year, 5, 2)));
    const root = new X509Certificate(certificate);
    expect([root.ca, root.verify(root.publicKey), root.checkPrivateKey(createPrivateKey(privateKey))]).toEqual([
      true,
      true,
      true,
    ]);
    expect([root.validFrom, root.validTo]).toEqual([`Jun  1 00:00:00 ${year} GMT`, `Jun  2 00:00:00 ${year + 20} GMT`]);
  });

  it('stays, unless it becomes a pair for SSH', async () => {
    const [keys, inputs] = [new KeyPairResource(new Run()), { comment: 'home', use: 'authority' as const }];
    const old = { ...(await keys.create(inputs, { urn: '', agreements: new Agreements('') })), inputs };
    expect(new X509Certificate(old.outputs.publicKey).subject).toBe('CN=home');
    expect(keys.diff(old, inputs).changes).toEqual({});
    expect(keys.diff(old, { comment: 'home' }).changes).toMatchObject({ use: { replace: true } });
  });
});
