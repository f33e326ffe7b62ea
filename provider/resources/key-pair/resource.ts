/**
 * `swarm:index:KeyPair`: a key pair that the program creates, such as a host key that is known in advance. With
 * `use: 'authority'`, it is the key and the root certificate of the internal certificate authority for HTTPS.
 */
import { X509Certificate } from 'node:crypto';
import { utils } from 'ssh2';
import { StepError } from '../../../core/errors';
import { type KeyPairInputs } from '../../../core/settings/values';
import { UNKNOWN, type PropertyPath } from '../../../core/state/values';
import {
  type CheckResult,
  type Diff,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import { valueDiff } from '../../run/inputs';
import { type RunParts } from '../../run/run';
import { assertNoFormerAuthority } from './former-authority';

export interface KeyPairOutputs extends Pick<KeyPairInputs, 'comment'> {
  /** `ssh-ed25519 AAAA… comment`, as in authorized_keys and known_hosts; or the certificate of an authority. */
  publicKey: string;
  /** Secret. Without a passphrase. */
  privateKey: string;
}

/**
 * The id is the public key without its comment, or the fingerprint of an authority. The pair exists in the state only.
 */
export class KeyPairResource implements Resource<KeyPairInputs, KeyPairOutputs> {
  readonly token = 'swarm:index:KeyPair';

  constructor(private readonly run: RunParts<'firstContact' | 'state'>) {}

  check({ comment }: PreviewInputs<KeyPairInputs>): CheckResult {
    const bad = typeof comment === 'string' && /[\n\r\0]/.test(comment);
    return { failures: bad ? [{ property: 'comment', reason: 'must be a single line' }] : [] };
  }

  diff({ inputs, outputs }: Existing<KeyPairInputs, KeyPairOutputs>, news: PreviewInputs<KeyPairInputs>): Diff {
    const changes = {
      ...valueDiff('comment', outputs.comment, news.comment, { replace: true }),
      ...valueDiff('use', inputs.use ?? 'ssh', news.use ?? 'ssh', { replace: true }),
    };
    return { changes };
  }

  preview({ comment }: PreviewInputs<KeyPairInputs>): WithUnknowns<KeyPairOutputs> {
    return { comment, publicKey: UNKNOWN, privateKey: UNKNOWN };
  }

  async warnInPreview({ use }: PreviewInputs<KeyPairInputs>, _old: unknown, context: OperationContext): Promise<void> {
    if (use === 'authority') await assertNoFormerAuthority(this.run, context);
  }

  async create(
    { comment, use }: KeyPairInputs,
    context: Pick<OperationContext, 'urn' | 'agreements'>,
  ): Promise<{ id: string; outputs: KeyPairOutputs }> {
    if (use === 'authority') {
      await assertNoFormerAuthority(this.run, context);
      // Loaded on demand, as few runs need its large library.
      const { createRoot } = await import('../../../core/https/root-certificate');
      const { certificate, privateKey } = await createRoot(comment);
      const id = new X509Certificate(certificate).fingerprint256;
      return { id, outputs: { comment, publicKey: certificate, privateKey } };
    }
    const { public: publicKey, private: privateKey } = generatePair(comment);
    const [type = '', key = ''] = publicKey.split(' ');
    return { id: `${type} ${key}`, outputs: { comment, publicKey, privateKey } };
  }

  /** A key pair exists in the state only. */
  async read(
    old: Found<KeyPairInputs, Partial<KeyPairOutputs>>,
  ): Promise<Found<KeyPairInputs, KeyPairOutputs> | undefined> {
    const { outputs } = old;
    if (outputs.privateKey !== undefined) return Promise.resolve({ ...old, outputs: outputs as KeyPairOutputs });
    throw new StepError({
      subject: old.id,
      step: 'importing a key pair',
      cause: 'its private key exists only in the state of the program that created it',
      fix: 'let the program create a new pair',
    });
  }

  /** Never called: every change replaces. */
  async update({ outputs }: Existing<KeyPairInputs, KeyPairOutputs>): Promise<KeyPairOutputs> {
    return Promise.resolve(outputs);
  }

  async delete(): Promise<void> {
    return Promise.resolve();
  }

  secretOutputs(): ReadonlySet<PropertyPath> {
    return new Set(['privateKey']);
  }
}

/**
 * Generates a key pair. ssh2 drops leading zero bytes of a key, which makes one in a hundred pairs invalid
 * (lib/keygen.js of 1.17.0, "Remove leading zero bytes"): in that case, another pair is generated.
 */
function generatePair(comment: string): ReturnType<typeof utils.generateKeyPairSync> {
  const pair = utils.generateKeyPairSync('ed25519', { comment });
  const isWhole = [pair.public, pair.private].every((key) => !(utils.parseKey(key) instanceof Error));
  return isWhole ? pair : generatePair(comment);
}
