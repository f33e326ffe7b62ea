/**
 * What `backup.password` opens. Nodes get only a key that is derived from it, which opens the repository. Two things in that
 * repository are encrypted once more: the swarm's state with a key of the managers, and the project, which has the state's
 * passphrase, with the password itself.
 */
import { createCipheriv, pbkdf2Sync, randomBytes, scrypt } from 'node:crypto';

/** The costs here and below are those of OWASP's Password Storage Cheat Sheet. Other values would give another key. */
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

/** Unpacks the project with programs that every computer has: the package itself may be inside. */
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
