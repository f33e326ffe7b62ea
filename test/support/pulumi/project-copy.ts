import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { projectRoot } from '../plugin';

/** Files that a run of the program doesn't need. */
const LEFT_BEHIND = /^(\.git|\.state|node_modules|dist|coverage|test|bench|docs|Pulumi\..+\.yaml)$/;

/** Copies the sources, without packages and build results. @returns the folder of the copy, which the caller removes */
export function copyOfProject(): string {
  const folder = fs.mkdtempSync(path.join(tmpdir(), 'copy-'));
  for (const name of fs.readdirSync(projectRoot).filter((one) => !LEFT_BEHIND.test(one)))
    fs.cpSync(path.join(projectRoot, name), path.join(folder, name), { recursive: true });
  return folder;
}
