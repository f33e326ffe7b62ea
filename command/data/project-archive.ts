/** Packs a project's folder for its backup. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { tarCall } from '../../core/tar';
import { sizeText } from '../../core/text/sizes';
import { DECRYPT_PROJECT, ENCRYPTED_PROJECT, encryptProject } from '../../operations/backup/keys';

/** Top-level folders that can be recreated. Deeper folders with these names belong to applications, and are packed. */
const LEFT_OUT = ['node_modules', '.git', 'dist', 'coverage'];
const MAX_PROJECT_BYTES = 2 ** 30;

/** @throws Error unless the archive has every file, and at most `maxBytes` */
export function packProject(folder: string, maxBytes = MAX_PROJECT_BYTES): Buffer {
  const { args, ...call } = tarCall(
    readdirSync(folder).filter((name) => !LEFT_OUT.includes(name)),
    '--gzip',
  );
  const { status, stdout, stderr, error } = spawnSync('tar', args, {
    ...call,
    cwd: folder,
    maxBuffer: maxBytes,
  });
  if (error?.message.includes('ENOBUFS')) throw new Error(`the project's archive is larger than ${sizeText(maxBytes)}`);
  // GNU tar ends with 1 if a file has changed while it was read, and bsdtar after any error.
  const hasOnlyChanged = status === 1 && spawnSync('tar', ['--version'], { env: call.env }).stdout.includes('GNU tar');
  if (!error && (status === 0 || hasOnlyChanged)) return stdout;
  throw new Error(`the project can't be packed: ${error?.message ?? stderr.toString().trim()}`, { cause: error });
}

/** Returns an archive with the encrypted project, and with a note for whoever finds it years later. */
export function sealProject(archive: Buffer, password: string): Buffer {
  const folder = mkdtempSync(path.join(tmpdir(), 'pulumi-swarm-project-'));
  try {
    writeFileSync(path.join(folder, ENCRYPTED_PROJECT), encryptProject(archive, password));
    const note = `With the password of the backups in RESTIC_PASSWORD, this unpacks the project:\n\n${DECRYPT_PROJECT}\n`;
    writeFileSync(path.join(folder, `${ENCRYPTED_PROJECT}.txt`), note);
    return packProject(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
