/**
 * Encrypts backups with the setting `backup.password`, on three levels:
 * - The restic repository is encrypted with the nodes' key. Nodes get this derived key, never the password.
 * - In the repository, the swarm's state is encrypted once more, with a second derived key that the managers have.
 * - The archive of the user's project has the passphrase of Pulumi's state. So it is encrypted once more, with the
 *   password itself.
 */
import { createCipheriv, pbkdf2Sync, randomBytes, scrypt } from 'node:crypto';

/** The costs of scrypt and PBKDF2, from OWASP's Password Storage Cheat Sheet. Other values would give other keys. */
const SCRYPT = { N: 2 ** 17, r: 8, p: 1, maxmem: 2 ** 28 };
const PBKDF2_ITERATIONS = 600_000;

export function deriveKey(password: string, holders: 'nodes' | 'managers'): Promise<string> {
  return new Promise((resolve, reject) => {
    scrypt(password, `pulumi-swarm: key of the ${holders}`, 32, SCRYPT, (error, key) => {
      if (error) reject(error);
      else resolve(key.toString('hex'));
    });
  });
}

export const ENCRYPTED_PROJECT = 'project.tar.gz.enc';

/**
 * The shell command with which a user unpacks the project. It needs only openssl and tar, as the user's only copy of
 * pulumi-swarm may be inside the archive.
 */
export const DECRYPT_PROJECT =
  `openssl enc -d -aes-256-cbc -iter ${PBKDF2_ITERATIONS} -pass env:RESTIC_PASSWORD -in ${ENCRYPTED_PROJECT} | tar xz && ` +
  `rm ${ENCRYPTED_PROJECT}*`;

/** Encrypts in the format of `openssl enc`: a mark, the salt, and the data. */
export function encryptProject(archive: Buffer, password: string): Buffer {
  const salt = randomBytes(8);
  const keyAndIv = pbkdf2Sync(password, salt, PBKDF2_ITERATIONS, 48, 'sha256');
  const cipher = createCipheriv('aes-256-cbc', keyAndIv.subarray(0, 32), keyAndIv.subarray(32));
  return Buffer.concat([Buffer.from('Salted__'), salt, cipher.update(archive), cipher.final()]);
}
