import { type IdentityCallback, OpenSSHAgent, type ParsedKey } from 'ssh2';
import { readText } from '../../read-text';
import { CredentialsError } from '../dial-errors';
import { blobOf } from '../host-key';
import { localPath } from '../local-files';
import { publicKeyIn } from '../private-key';

export class MissingKeyError extends Error {}

/** Offers one key of an agent: sshd ends a login after six wrong ones (MaxAuthTries). */
export class OneKeyAgent extends OpenSSHAgent {
  private readonly blob: Buffer;

  /** @param file has the public or the private key @throws CredentialsError if it has neither */
  constructor(
    socketPath: string,
    private readonly file: string,
  ) {
    super(socketPath);
    const read = readText(localPath(file));
    const key = 'text' in read ? publicKeyIn(read.text) : undefined;
    if (key === undefined) throw new CredentialsError(`${file}: ${'text' in read ? 'has no key' : read.failure}`);
    this.blob = blobOf(key);
  }

  override getIdentities(callback: IdentityCallback<ParsedKey>): void {
    super.getIdentities((error, keys = []) => {
      const own = (keys as ParsedKey[]).filter((key) => key.getPublicSSH().equals(this.blob));
      const missing = new MissingKeyError(`the key of ${this.file} has not been added (ssh-add) to the agent`);
      callback(error ?? (own.length === 0 ? missing : undefined), own);
    });
  }
}
